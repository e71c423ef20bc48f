# On Ubuntu the NVMe-oF modules may need further packages, which `kubectl distort preflight` names.
kubeletDir: /var/snap/microk8s/common/var/lib/kubelet
# These values are rendered in a test, and have not been run on the platform.
