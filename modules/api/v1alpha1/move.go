package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// MovingAnnotation marks a volume that is following its drive or pool to another node. No agent exports, changes or
// deletes the volume until the command has finished and removed the annotation.
//
//   - Annotation on: NVMePartition, Volume
//   - Set by: `kubectl distort move`
//   - Value: the name of the old node
const MovingAnnotation = "storage.distort.io/moving-from"

// Moving reports whether the volume has the MovingAnnotation.
func Moving(o metav1.Object) bool { return o.GetAnnotations()[MovingAnnotation] != "" }
