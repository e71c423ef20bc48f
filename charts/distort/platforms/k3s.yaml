# k3s keeps kubelet's files in the usual folder, unless --kubelet-arg=root-dir moves it.
kubeletDir: /var/lib/kubelet
# These values are rendered in a test, and have not been run on the platform.
