package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MovingAnnotation on an NVMePartition or Volume names the node that it is moving away from. While it
// is there no agent exports, changes or deletes the volume. Written by `kubectl distort move`.
const MovingAnnotation = "storage.distort.io/moving-from"

// Moving reports whether the volume has the MovingAnnotation.
func Moving(o metav1.Object) bool { return o.GetAnnotations()[MovingAnnotation] != "" }
