# The kubelet folder is below k0s's --data-dir, unless --kubelet-root-dir moves it.
kubeletDir: /var/lib/k0s/kubelet
# These values are rendered in a test, and have not been run on the platform.
