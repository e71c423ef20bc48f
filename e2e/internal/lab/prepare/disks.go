package prepare

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"github.com/distort-io/distort/e2e/internal/command"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/cache"
	"github.com/distort-io/distort/e2e/internal/lab/prepare/kmod"
)

// Names of the disk images in the artifacts.
const (
	rootDisk  = "root.ext4"
	labDisk   = "lab.ext4"
	imageDisk = "images.ext4"
)

// Sizes given to mke2fs; the files are sparse.
const (
	rootDiskSize  = "4G"
	labDiskSize   = "1G"
	imageDiskSize = "6G"
)

// guestModules are put on the lab's disk, with what they depend on: transports
// and targets of NVMe-oF, NFS, soft-RoCE, drivers for SPDK, file systems, ciphers, and what pod networks and kube-proxy need.
var guestModules = []string{
	"nfsd", "nfsv4",
	"nvme", "nvme-tcp", "nvme-rdma", "nvme-fabrics", "nvmet", "nvmet-tcp", "nvmet-rdma", "configfs",
	"rdma_rxe", "rdma_ucm", "ib_uverbs", "ib_umad", "vfio-pci", "vfio_iommu_type1", "uio_pci_generic",
	"ext4", "xfs", "overlay", "loop", "null_blk", "dm-mod", "dm-delay", "dm-flakey", "dm-thin-pool", "dm-multipath", "dm-round-robin", "dm-mirror", "brd", "raid0", "raid1",
	"sd_mod", "scsi_debug",
	"dm-crypt", "xts", "crypto_null", "tls", "gcm", "ccm", "chacha20poly1305",
	"bridge", "br_netfilter", "veth", "dummy", "tun", "af_packet", "sch_netem", "sch_tbf",
	"nf_tables", "nft_compat", "nft_chain_nat", "nft_ct", "nft_masq", "xt_MASQUERADE", "xt_conntrack", "xt_comment", "xt_mark",
	"xt_addrtype", "xt_nat", "xt_tcpudp", "xt_multiport", "xt_REDIRECT", "xt_statistic", "nf_conntrack", "nf_nat",
	"ipt_REJECT", "ip6t_REJECT", "xt_recent", "xt_nfacct", "nf_conntrack_netlink",
	"ip_tables", "iptable_nat", "iptable_filter", "iptable_mangle", "virtio_rng", "9p", "9pnet_virtio",
}

// optionalModules are put there if the kernel has them. Only a benchmark needs drbd. The others are algorithms that modules
// ask for by name, and that newer kernels have as libraries instead.
var optionalModules = []string{"drbd", "ecb", "crc32_generic", "crc32c_generic", "ghash-generic", "chacha_generic", "poly1305_generic", "chacha"}

// rootDiskStep makes the disk that the fast lab's guests boot from.
func rootDiskStep() Step {
	return Step{
		Name: "root-disk", Summary: "the fast lab's root disk", Needs: []string{"guest-tree", "packages"},
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("root-disk 2").String("size", rootDiskSize)
			if err := w.AddArtifacts(key, "guest-tree"); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: func(ctx context.Context, w *Workshop, dir string) error {
			tree, err := w.Artifact("guest-tree")
			if err != nil {
				return err
			}
			return makeFilesystem(ctx, w.Run, filepath.Join(tree, guestTree), filepath.Join(dir, rootDisk), rootDiskSize)
		},
	}
}

// labDiskStep makes the disk with the node's programs and kernel modules,
// mounted read-only by every guest. It is apart from the root because it
// changes at other times.
func labDiskStep() Step {
	return Step{
		Name: "lab-disk", Summary: "disk with kubelet, kube-proxy, tlshd and kernel modules", Needs: []string{"kubernetes", "kernel", "tlshd", "packages"},
		Key: func(_ context.Context, w *Workshop) (string, error) {
			key := cache.NewKey("lab-disk 2").String("size", labDiskSize).Strings("modules", guestModules).Strings("optional", optionalModules)
			if err := w.AddArtifacts(key, "kubernetes", "kernel", "tlshd"); err != nil {
				return "", err
			}
			return key.Sum()
		},
		Build: buildLabDisk,
	}
}

func buildLabDisk(ctx context.Context, w *Workshop, dir string) error {
	tree := filepath.Join(dir, "tree")
	defer os.RemoveAll(tree)
	kubernetes, err := w.Artifact(StepKubernetes)
	if err != nil {
		return err
	}
	for _, program := range []string{"kubelet", "kube-proxy"} {
		if err := copyFile(filepath.Join(kubernetes, program), filepath.Join(tree, "bin", program), 0o755); err != nil {
			return err
		}
	}
	tlshd, err := w.Artifact("tlshd")
	if err != nil {
		return err
	}
	if err := os.CopyFS(filepath.Join(tree, "tlshd"), os.DirFS(tlshd)); err != nil {
		return err
	}
	if err := copyModules(ctx, w, filepath.Join(tree, "modules")); err != nil {
		return err
	}
	return makeFilesystem(ctx, w.Run, tree, filepath.Join(dir, labDisk), labDiskSize)
}

// copyModules puts decompressed modules below target/<release> and indexes
// them.
func copyModules(ctx context.Context, w *Workshop, target string) error {
	source, version, err := kernelModules(w)
	if err != nil {
		return err
	}
	index, err := kmod.Load(source)
	if err != nil {
		return err
	}
	modules, err := index.Closure(append(index.Existing(optionalModules), guestModules...))
	if err != nil {
		return err
	}
	for _, module := range modules {
		content, err := moduleContent(ctx, w, filepath.Join(source, module))
		if err != nil {
			return err
		}
		path := filepath.Join(target, version, module)
		if filepath.Ext(path) == ".xz" {
			path = path[:len(path)-len(".xz")]
		}
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			return err
		}
		if err := os.WriteFile(path, content, 0o644); err != nil {
			return err
		}
	}
	for _, list := range []string{"modules.builtin", "modules.builtin.modinfo", "modules.order"} {
		if err := copyFile(filepath.Join(source, list), filepath.Join(target, version, list), 0o644); err != nil {
			return err
		}
	}
	// depmod wants the modules at lib/modules below its base.
	base, err := os.MkdirTemp(filepath.Dir(target), "depmod-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(base)
	if err := os.MkdirAll(filepath.Join(base, "lib"), 0o755); err != nil {
		return err
	}
	if err := os.Symlink(target, filepath.Join(base, "lib", "modules")); err != nil {
		return err
	}
	return w.Run.Run(ctx, "depmod", "-b", base, version)
}

// makeFilesystem makes an ext4 image of a directory's content. It has a small
// journal, because guests are killed and booted again from their disks.
func makeFilesystem(ctx context.Context, run command.Runner, source, image, size string) error {
	return run.Run(ctx, "mke2fs", "-q", "-t", "ext4", "-J", "size=16", "-m", "0", "-E", "lazy_itable_init=1,nodiscard", "-d", source, image, size)
}

// copyFile copies a file, following links, and makes the directories above.
func copyFile(source, target string, mode os.FileMode) error {
	if err := os.MkdirAll(filepath.Dir(target), 0o755); err != nil {
		return fmt.Errorf("copy %s: %w", source, err)
	}
	in, err := os.Open(source)
	if err != nil {
		return fmt.Errorf("copy: %w", err)
	}
	defer in.Close()
	out, err := os.OpenFile(target, os.O_CREATE|os.O_TRUNC|os.O_WRONLY, mode)
	if err != nil {
		return fmt.Errorf("copy %s: %w", source, err)
	}
	defer out.Close()
	if _, err := io.Copy(out, in); err != nil {
		return fmt.Errorf("copy %s: %w", source, err)
	}
	return out.Close()
}
