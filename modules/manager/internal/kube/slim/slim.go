// Package slim keeps distort-manager's cache small, which holds an object for every volume of the cluster.
// It drops only managedFields, so a controller can read every other field.
package slim

import (
	"unique"

	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// share makes equal texts use the same memory.
func share[T ~string](texts ...*T) {
	for _, text := range texts {
		*text = T(unique.Make(string(*text)).Value())
	}
}

// Partition is the cache's transform for NVMePartitions. They share the texts that most have in common.
func Partition(o any) (any, error) {
	p, ok := o.(*v1alpha1.NVMePartition)
	if !ok {
		return o, nil
	}
	p.ManagedFields = nil
	share(&p.Kind, &p.APIVersion, &p.Namespace, &p.Spec.NodeName, &p.Spec.ParentDeviceSerialNumber)
	for i := range p.Finalizers {
		share(&p.Finalizers[i])
	}
	for i := range p.Status.Conditions {
		c := &p.Status.Conditions[i]
		share(&c.Type, &c.Reason, &c.Message)
	}
	return p, nil
}
