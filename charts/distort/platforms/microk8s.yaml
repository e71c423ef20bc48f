# On Ubuntu the NVMe-oF modules may need the package linux-modules-extra-$(uname -r).
kubeletDir: /var/snap/microk8s/common/var/lib/kubelet
# These values are rendered in a test, and have not been run on the platform.
