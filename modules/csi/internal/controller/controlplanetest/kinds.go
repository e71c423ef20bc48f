package controlplanetest

import (
	"github.com/distort-io/distort/modules/api/identity"
	"github.com/distort-io/distort/modules/api/model"
	"github.com/distort-io/distort/modules/api/v1alpha1"
)

// place writes the place of a volume on this node into its spec.
func place(volume v1alpha1.Slice, node string, pool v1alpha1.PoolGUID) {
	model.Place(volume, func(at *model.Placement) {
		at.Location, at.Domain = model.Location{Node: node, Serial: SerialOn(node), Pool: pool}, Domain
		at.Claim = &v1alpha1.ObjectReference{Namespace: volume.GetNamespace(), Name: "claim-1", UID: "claim-uid"}
	})
}

// allocate writes how many bytes the volume has.
func allocate(volume v1alpha1.Slice, bytes int64) {
	switch v := volume.(type) {
	case *v1alpha1.NVMePartition:
		v.Status.AllocatedCapacity = bytes
	case *v1alpha1.Volume:
		v.Status.ActualCapacity = bytes
	}
}

// observe fills in what the agent reports of a healthy export.
func observe(volume v1alpha1.Slice) {
	uid := string(volume.GetUID())
	if volume.GetActualSize() == 0 {
		allocate(volume, volume.GetSize())
	}
	nqn := identity.VolumeNQN(identity.ExternalID(uid))
	portals := []v1alpha1.Portal{{Transport: volume.GetTransport(), Address: "10.0.0.1", Port: 4420}}
	set(volume, v1alpha1.ConditionPlaced, true, v1alpha1.ReasonPlaced, "placed")
	switch v := volume.(type) {
	case *v1alpha1.NVMePartition:
		st := &v.Status
		st.State, st.ExternalID, st.NQN, st.Portals = v1alpha1.PartitionExported, identity.ExternalID(uid), nqn, portals
		st.NamespaceUUID, st.NamespaceNGUID = identity.NamespaceUUID(uid), identity.NamespaceNGUID(uid)
		set(v, v1alpha1.ConditionClaimAuthorized, true, v1alpha1.ReasonClaimMatches, "claim matches")
	case *v1alpha1.Volume:
		st := &v.Status
		st.State, st.TargetNQN, st.Portals, st.DeviceGUID = v1alpha1.VolumeReadyToPublish, nqn, portals, identity.NamespaceUUID(uid)
		st.PortalHost, st.PortalPort = portals[0].Address, portals[0].Port
		if v.Spec.NFSExport != nil {
			st.TargetNQN, st.Portals, st.NFSServer = "", nil, "fd00::1"
		}
		st.DatasetPath, st.DatasetGUID = "tank/distort/block/"+identity.ExternalID(uid), "1"
	}
	set(volume, v1alpha1.ConditionProvisioned, true, v1alpha1.ReasonCarved, "created")
	set(volume, v1alpha1.ConditionExported, true, v1alpha1.ReasonExported, "exported")
}
