package recovery

import corev1 "k8s.io/api/core/v1"

// PersistentVolumeOf is the one that is planned for an item.
func PersistentVolumeOf(i *Item) *corev1.PersistentVolume { return i.front.(*corev1.PersistentVolume) }
