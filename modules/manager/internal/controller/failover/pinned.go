package failover

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// unknownManager is given all existing fields when somebody first applies to an object that has no managedFields.
const unknownManager = "before-first-apply"

// pinned reports whether the pod was created with its nodeName, as its replacement would be.
//
// The API server records the creator of a pod as the manager of each field that the creator has set. The scheduler sets
// nodeName through a Binding, which is not recorded. So this works for controllers of every kind, and needs no
// permission to read their templates. A pod whose managedFields were cleared counts as scheduled.
func (p pod) pinned() bool {
	return slices.ContainsFunc(p.ManagedFields, setsNodeName)
}

func setsNodeName(entry metav1.ManagedFieldsEntry) bool {
	if entry.Subresource != "" || entry.Manager == unknownManager {
		return false
	}
	if entry.FieldsV1 == nil {
		return false
	}
	var fields struct {
		Spec struct {
			NodeName *struct{} `json:"f:nodeName"`
		} `json:"f:spec"`
	}
	err := json.Unmarshal(entry.FieldsV1.GetRawBytes(), &fields)
	return err == nil && fields.Spec.NodeName != nil
}
