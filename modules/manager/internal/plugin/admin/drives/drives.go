// Package drives lists the drives of all storage nodes, claims them, and has used ones wiped.
package drives

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/distort-io/distort/modules/api/eligibility"
	"github.com/distort-io/distort/modules/api/v1alpha1"
	"github.com/distort-io/distort/modules/manager/internal/kube/cloud"
	"github.com/distort-io/distort/modules/manager/internal/plugin/admin"
)

// States of a Drive.
const (
	Available = "Available"
	Claimed   = "Claimed"
	NotBlank  = "NotBlank"
	Unusable  = "Unusable"
)

// Drive is one that an agent has seen.
type Drive struct {
	Node   string `json:"node"`
	Serial string `json:"serial,omitempty"`
	// Location is its path, or its PCI address and namespace.
	Location string `json:"location"`
	Model    string `json:"model,omitempty"`
	Bytes    int64  `json:"bytes,omitempty"`
	State    string `json:"state"`
	// Note says why it has that state.
	Note string `json:"note,omitempty"`
	// NetworkDisk is set for a network disk of a cloud, which is claimed only when it is named.
	NetworkDisk bool `json:"networkDisk,omitempty"`
	// VolatileWriteCache is set for a drive whose writes may be slow once DISTORT has switched that cache off.
	VolatileWriteCache bool `json:"volatileWriteCache,omitempty"`

	device *v1alpha1.NVMeDevice
}

// Find lists the drives by node and serial number.
func Find(ctx context.Context, reader client.Reader) ([]Drive, error) {
	devices, nodes, claims := &v1alpha1.NVMeDeviceList{}, &v1alpha1.RDMAStorageNodeList{}, &v1alpha1.NVMeDeviceClaimList{}
	if err := cmp.Or(reader.List(ctx, devices), reader.List(ctx, nodes), reader.List(ctx, claims)); err != nil {
		return nil, fmt.Errorf("list the drives: %w", err)
	}
	all, present, claimed, listed := []Drive{}, map[string]int{}, map[string]string{}, map[[2]string]bool{}
	for _, c := range claims.Items {
		claimed[c.Spec.SerialNumber] = c.Namespace + "/" + c.Name
	}
	for _, d := range devices.Items {
		listed[[2]string{d.Spec.NodeName, d.Spec.SerialNumber}] = true
		if !eligibility.Absent(&d) {
			present[d.Spec.SerialNumber]++
		}
	}
	for _, d := range devices.Items {
		all = append(all, describe(&d, claimed[d.Spec.SerialNumber], present[d.Spec.SerialNumber] > 1))
	}
	for _, n := range nodes.Items {
		for _, s := range n.Status.SkippedDrives {
			if !listed[[2]string{n.Name, s.SerialNumber}] {
				all = append(all, Drive{Node: n.Name, Serial: s.SerialNumber, Location: s.Name, State: Unusable, Note: s.Reason})
			}
		}
	}
	slices.SortStableFunc(all, func(a, b Drive) int { return cmp.Or(cmp.Compare(a.Node, b.Node), cmp.Compare(a.Serial, b.Serial)) })
	return all, nil
}

func describe(device *v1alpha1.NVMeDevice, claim string, duplicate bool) Drive {
	spec := device.Spec
	d := Drive{
		Node: spec.NodeName, Serial: spec.SerialNumber, Location: cmp.Or(spec.BlockDevicePath, spec.PCIAddress), Model: spec.Model, Bytes: spec.TotalCapacity,
		State: Unusable, NetworkDisk: cloud.IsNetworkDisk(spec.Model), VolatileWriteCache: device.Status.VolatileWriteCache, device: device,
	}
	if spec.NamespaceID != 0 {
		d.Location += fmt.Sprint("/n", spec.NamespaceID)
	}
	pending := metav1.Condition{Message: "its agent has not examined it yet"}
	hardware := ptr.Deref(meta.FindStatusCondition(device.Status.Conditions, v1alpha1.ConditionHardwareAvailable), pending)
	content := ptr.Deref(meta.FindStatusCondition(device.Status.Conditions, v1alpha1.ConditionMediaUsable), pending)
	switch {
	case duplicate, hardware.Reason == v1alpha1.ReasonDuplicateSerial:
		d.Note = "several drives have this serial number; if they are NVMe drives, add it to the chart's agent.sharedSerials"
	case hardware.Status != metav1.ConditionTrue:
		d.Note = hardware.Message
	case content.Reason == v1alpha1.ReasonForeignSignature && device.Status.ClaimRef == nil:
		d.State, d.Note = NotBlank, content.Message
	case content.Status != metav1.ConditionTrue:
		d.Note = content.Message
	case claim != "":
		d.State, d.Note = Claimed, "by "+claim
	case len(device.Status.Orphans) > 0:
		d.State, d.Note = Available, "it has volumes of DISTORT; claim it, then run kubectl distort recover"
	default:
		d.State = Available
	}
	if d.State == Available && d.NetworkDisk {
		d.Note = strings.TrimSuffix(networkDiskNote+"; "+d.Note, "; ")
	}
	return d
}

const networkDiskNote = "it is a network disk of the cloud and may be another driver's volume, so claim --all and autoClaim leave it out unless it is named"

// ToClaim returns the available drives with these serial numbers. Without any, it returns all available drives but network disks.
func ToClaim(all []Drive, serials []string) []Drive {
	var chosen []Drive
	for _, d := range all {
		wanted := !d.NetworkDisk
		if len(serials) > 0 {
			wanted = slices.Contains(serials, d.Serial)
		}
		if wanted && d.State == Available {
			chosen = append(chosen, d)
		}
	}
	return chosen
}

// Named returns the drive with a serial number, which must be in one of the states.
func Named(all []Drive, serial string, states ...string) (Drive, error) {
	err := fmt.Errorf("serial number %q: must be one that kubectl distort discover lists; nothing was changed", serial)
	for _, d := range all {
		if d.Serial == serial && slices.Contains(states, d.State) {
			return d, nil
		} else if d.Serial == serial {
			err = fmt.Errorf("drive %s is %s; it must be %s, and nothing was changed", serial, strings.TrimSuffix(d.State+": "+d.Note, ": "), states[0])
		}
	}
	return Drive{}, err
}

// Claim creates the claim of an available drive, and waits until it is bound.
func (d Drive) Claim(ctx context.Context, c client.Client, namespace string, layout v1alpha1.DriveLayout) error {
	claim := &v1alpha1.NVMeDeviceClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: d.device.Name}, Spec: v1alpha1.NVMeDeviceClaimSpec{SerialNumber: d.Serial, Layout: layout},
	}
	if err := c.Create(ctx, claim); err != nil {
		return fmt.Errorf("claim drive %s: %w", d.Serial, err)
	}
	return admin.Await(ctx, func() (string, error) {
		err := c.Get(ctx, client.ObjectKeyFromObject(claim), claim)
		switch bound := meta.FindStatusCondition(claim.Status.Conditions, v1alpha1.ConditionBound); {
		case bound == nil:
			return "the manager to bind " + admin.Name(claim), err
		case bound.Status != metav1.ConditionTrue:
			return "", fmt.Errorf("%s was created, and is not bound: %s", admin.Name(claim), bound.Message)
		}
		return "", err
	})
}

// Wipe asks the agent to remove what Note shows, and waits until the drive is reported as blank.
func (d Drive) Wipe(ctx context.Context, c client.Client) error {
	err := admin.Change(ctx, c, d.device, func() {
		delete(d.device.Annotations, v1alpha1.WipeResultAnnotation)
		metav1.SetMetaDataAnnotation(&d.device.ObjectMeta, v1alpha1.WipeAnnotation, d.Note)
	})
	if err != nil {
		return err
	}
	err = admin.Await(ctx, func() (string, error) {
		now := &v1alpha1.NVMeDevice{}
		err := c.Get(ctx, client.ObjectKeyFromObject(d.device), now)
		switch result := now.Annotations[v1alpha1.WipeResultAnnotation]; {
		case result != "" && result != v1alpha1.WipeDone:
			return "", fmt.Errorf("wipe drive %s: %s", d.Serial, result)
		case result == "" || !meta.IsStatusConditionTrue(now.Status.Conditions, v1alpha1.ConditionMediaUsable):
			return "the agent of node " + d.Node, err
		}
		return "", err
	})
	// A request that nobody waits for must not be carried out days later.
	return errors.Join(err, admin.Annotate(context.WithoutCancel(ctx), c, d.device, v1alpha1.WipeAnnotation, ""))
}
