package filesystem_test

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/distort-io/distort/modules/csi/internal/node/host/blockdev"
	"github.com/distort-io/distort/modules/csi/internal/node/host/filesystem"
	"github.com/distort-io/distort/modules/csi/internal/node/mkfsoptions"
)

// mkfsSamples use every option that package mkfsoptions accepts.
var mkfsSamples = map[filesystem.Type][]string{
	filesystem.Ext4: {"-b 2048 -i 8192 -I 512 -m1 -E stride=4,stripe_width=8 -J size=4", "-N 1000"},
	filesystem.XFS: {
		"-b size=2K -s size=1024 -i size=1k,maxpct=10 -d agcount=2,su=64k,sw=2 -l size=64m -m bigtime=1,finobt=1,inobtcount=1,reflink=0,rmapbt=1",
		"-m inobtcnt=0,finobt=0",
	},
}

func TestMkfsTakesEveryAcceptedOption(t *testing.T) {
	for fs, samples := range mkfsSamples {
		t.Run(string(fs), func(t *testing.T) {
			var used []string
			var runs [][]string
			for _, sample := range samples {
				arguments, err := mkfsoptions.Parse(string(fs), sample)
				must(t, err)
				runs = append(runs, arguments)
				for pair := range slices.Chunk(arguments, 2) {
					used = append(used, pair[0])
					for suboption := range strings.SplitSeq(pair[1], ",") {
						key, _, _ := strings.Cut(suboption, "=")
						used = append(used, pair[0]+" "+key+"=")
					}
				}
			}
			for _, option := range mkfsoptions.Accepted(string(fs)) {
				if !slices.Contains(used, option) {
					t.Errorf("no sample has %s", option)
				}
			}
			if _, err := exec.LookPath("mkfs." + string(fs)); err != nil {
				t.Skipf("%v; the end-to-end suite runs the same in its guests", err)
			}
			for _, arguments := range runs {
				image := filepath.Join(t.TempDir(), "image")
				must(t, os.WriteFile(image, nil, 0o600))
				must(t, os.Truncate(image, 300<<20))
				must(t, filesystem.New(filesystem.Options{}).Format(t.Context(), filesystem.Format{Device: image, Type: fs, UUID: uuid, Zeroed: true, Options: arguments}))
			}
		})
	}
}

// mountSamples are options that every supported kernel has, each with what the mount table shows of it.
var mountSamples = map[filesystem.Type]map[string]string{
	filesystem.Ext4: {
		"defaults, noatime,nodiratime":                       "nodiratime",
		"data=ordered,commit=10,barrier=1,acl,user_xattr":    "commit=10",
		"data=journal,nodelalloc,journal_checksum":           "data=journal",
		"resuid=7,stripe=8,inode_readahead_blks=16,lazytime": "resuid=7",
		"nosymfollow,noinit_itable,max_dir_size_kb=64":       "nosymfollow",
	},
	filesystem.XFS: {
		"defaults,nouuid,inode32,largeio,swalloc": "inode32",
		"allocsize=64K,logbufs=4,logbsize=64k":    "logbufs=4",
		"wsync,grpid,filestreams":                 "wsync",
	},
}

// mountOptionsOnTheRunningHost mounts an unmounted device with each sample.
func mountOptionsOnTheRunningHost(t *testing.T, h *filesystem.Host, fs filesystem.Type, device string, is func(blockdev.Number) bool) {
	dir := t.TempDir()
	for sample, shown := range mountSamples[fs] {
		options, err := filesystem.ParseMountOptions(fs, []string{sample})
		must(t, err)
		must(t, h.MountDevice(t.Context(), device, is, dir, fs, options))
		mounts, err := h.MountsAt(dir)
		must(t, err)
		if all := slices.Concat(mounts[0].Options, mounts[0].SuperOptions); !slices.Contains(all, shown) {
			t.Errorf("%s: mounted with %v", sample, all)
		}
		must(t, h.Unmount(t.Context(), dir))
	}
}
