package prepare

import (
	"cmp"
	"path/filepath"
	"slices"

	"github.com/distort-io/distort/e2e/internal/lab/guest"
)

// Steps that the rest of the lab asks for by name.
const (
	StepEtcd           = "etcd"
	StepKubernetes     = "kubernetes"
	StepEnvtest        = "envtest"
	StepContainerd     = "containerd"
	StepSidecars       = "sidecars"
	StepHelm           = "helm"
	StepKernel         = "kernel"
	StepInitrd         = "initrd"
	StepAccelerator    = "accelerator"
	StepRootDisk       = "root-disk"
	StepServerDisk     = "server-disk"
	StepLabDisk        = "lab-disk"
	StepBaseImages     = "base-images"
	StepImageDisk      = "image-disk"
	StepBareDisk       = "bare-disk"
	StepUpgradeDisk    = "upgrade-disk"
	StepPackages       = "packages"
	StepProduct        = "product"
	StepReleased       = "released"
	StepZFS            = "zfs"
	StepUpstreamSuite  = "upstream-suite"
	StepUpstreamImages = "upstream-images"
	StepCounter        = "counter"
	StepApplications   = "applications"
	StepPostgres       = "postgres"
	StepDRBD           = "drbd"
	StepQEMU           = "qemu"
	StepVelero         = "velero"
	StepVeleroImage    = "velero-image"
	StepS3             = "s3"
)

// Catalogue returns every step, for that version of Kubernetes or for the default.
func Catalogue(kubernetes string) ([]Step, error) {
	steps, err := kubernetesSteps(kubernetes)
	if err != nil {
		return nil, err
	}
	return append(steps,
		envtestStep(), sidecars.step(), helm3.asStep(),
		packagesStep(StepPackages, "host packages", hostPackages), unpackedStep(StepContainerd, "containerd", containerdPrograms...),
		kernelStep(), tlshdStep(), guestTreeStep(), initrdStep(), acceleratorStep(), rootDiskStep(), serverDiskStep(), labDiskStep(), baseStep(), productStep(),
		imageDiskStep(StepImageDisk, "disk with all container images", StepBaseImages, StepProduct),
		imageDiskStep(StepBareDisk, "disk with the images of a cluster without DISTORT", StepBaseImages),
		onDemand(releasedStep()), onDemand(multipathStep()),
		onDemand(imageDiskStep(StepUpgradeDisk, "disk with the released images too", StepBaseImages, StepProduct, StepReleased)),
		onDemand(packagesStep("compiler", "compiler of kernel modules", compilerPackages)), onDemand(zfsStep()), onDemand(counterStep()),
		onDemand(helm4.asStep()), onDemand(golangci.asStep()), onDemand(unpackedStep("promtool", "prometheus", "promtool")),
		onDemand(packagesStep("sfdisk", "reader of partition tables", []string{"fdisk"})),
		onDemand(packagesStep("browser", "headless browser", browserPackages)),
		packagesStep(StepApplications, "fio and SQLite", applications),
		onDemand(packagesStep("mkdocs", "maker of the site", []string{"mkdocs", "mkdocs-material"})),
		onDemand(upstreamSuite.step()), onDemand(upstreamImagesStep()),
		onDemand(velero.step()), onDemand(veleroImageStep()), onDemand(s3Step()), onDemand(qemuStep()),
		onDemand(postgresStep()), onDemand(drbdStep()), onDemand(kindRootStep()), onDemand(kindNodeStep()),
	), nil
}

// onDemand returns the step as one that only those make who ask for it.
func onDemand(step Step) Step {
	step.OnDemand = true
	return step
}

// ImageDisks are the steps of which a cluster has one, for its guests' image store.
var ImageDisks = []string{StepImageDisk, StepBareDisk, StepUpgradeDisk}

// clusterSteps are those that both labs need.
var clusterSteps = []string{StepPackages, StepEnvtest, StepHelm, StepKernel, StepInitrd, StepAccelerator, StepLabDisk}

// FullLabSteps are those that the full lab needs, with one of ImageDisks.
func FullLabSteps(imageDisk string) []string {
	return slices.Concat(clusterSteps, []string{StepServerDisk, imageDisk})
}

// FastLabSteps are those that the fast lab needs.
func FastLabSteps() []string {
	return slices.Concat(clusterSteps, []string{StepRootDisk, StepBaseImages, StepProduct})
}

// GuestFiles names the files that guests boot from.
func GuestFiles(made Artifacts) guest.Files {
	var images string
	for _, disk := range ImageDisks {
		images = cmp.Or(images, made[disk])
	}
	return guest.Files{
		Kernel:    filepath.Join(made[StepKernel], kernelImage),
		Initrd:    filepath.Join(made[StepInitrd], initrdFile),
		RootDisk:  filepath.Join(cmp.Or(made[StepServerDisk], made[StepRootDisk]), rootDisk),
		LabDisk:   filepath.Join(made[StepLabDisk], labDisk),
		ImageDisk: filepath.Join(images, imageDisk),
	}
}
