// Package layout is the plan of the lab: which guests there are, their
// addresses, their drives. Everything else derives from it.
package layout

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
)

// Addresses of the lab's network. It is a network namespace of its own, so they
// cannot collide with the host's.
const (
	// HostAddress is where the control plane listens.
	HostAddress = "10.77.0.1"
	// PrefixLength of the network all guests are in.
	PrefixLength = 24
	// ServiceCIDR is the network of Kubernetes services, and ServiceVIP is the API server's address in it.
	ServiceCIDR = "10.96.0.0/16"
	ServiceVIP  = "10.96.0.1"
	// APIPort is the API server's.
	APIPort = 6443
	// RoCEPort is the UDP port of RoCEv2, to which all of an RDMA port's packets go.
	RoCEPort = "4791"
	// TracesPort and TracesPortGRPC take the product's spans over HTTP and gRPC.
	TracesPort     = 4318
	TracesPortGRPC = 4317
)

// Role is what a guest is for.
type Role string

// Roles.
const (
	// Storage guests have NVMe drives and the kernel's NVMe-oF target.
	Storage Role = "storage"
	// Consumer guests run pods that use volumes.
	Consumer Role = "consumer"
	// Host is the role and the name of the fast lab's node that is not emulated. It runs the controllers.
	Host Role = "host"
)

// Labels of nodes.
const (
	// RoleLabel holds the role.
	RoleLabel = "lab.distort.io/role"
	// GuestLabel is on every node that has a kernel of its own.
	GuestLabel = "lab.distort.io/guest"
	// StorageNodeLabel is the one by which the chart finds storage nodes.
	StorageNodeLabel = "storage.distort.io/storage-node"
)

// Node is one guest.
type Node struct {
	Name string
	Role Role
	// Number is unique among the guests; addresses derive from it.
	Number int
	// Drives are the serials of its emulated NVMe drives.
	Drives []string
	// Disks are the serials of blank virtio disks, which DISTORT uses only when it is told to.
	Disks []string
	// MemoryMiB is the guest's memory.
	MemoryMiB int
}

// Sizes of an emulated NVMe drive and of a spare disk; the files behind them are sparse.
const (
	DriveBytes = 4 << 30
	DiskBytes  = 1 << 30
)

const (
	// MaxStorageNodes is how many storage nodes a lab can have.
	MaxStorageNodes = 4
	drivesPerNode   = 3
	memoryMiB       = 1536
)

// Nodes returns the guests that every lab has, and that the suites use.
func Nodes() []Node { return WithStorageNodes(1) }

// WithStorageNodes returns the guests of a lab with that many storage nodes: storage,
// the consumers, then storage-2 and so on.
func WithStorageNodes(count int) []Node {
	nodes := []Node{storageNode("storage", 0, 0)}
	for _, name := range Consumers() {
		nodes = append(nodes, Node{Name: name, Role: Consumer, Number: len(nodes), MemoryMiB: memoryMiB})
	}
	for i := 1; i < count; i++ {
		nodes = append(nodes, storageNode(fmt.Sprintf("storage-%d", i+1), len(nodes), i))
	}
	return nodes
}

// SecondStorage returns the guest storage-2.
func SecondStorage() Node { return WithStorageNodes(2)[len(Nodes())] }

// storageNode is the guest with that number, which has that many storage nodes before it.
func storageNode(name string, number, before int) Node {
	node := Node{Name: name, Role: Storage, Number: number, MemoryMiB: memoryMiB, Disks: []string{fmt.Sprintf("DISTORTVIRTIO%d", before+1)}}
	for i := range drivesPerNode {
		node.Drives = append(node.Drives, fmt.Sprintf("DISTORT%04d", before*drivesPerNode+i+1))
	}
	return node
}

// Find returns the guest with that name among those that every lab has.
func Find(name string) (Node, error) { return FindIn(Nodes(), name) }

// FindIn returns the guest with that name.
func FindIn(nodes []Node, name string) (Node, error) {
	names := make([]string, 0, len(nodes))
	for _, node := range nodes {
		if node.Name == name {
			return node, nil
		}
		names = append(names, node.Name)
	}
	return Node{}, fmt.Errorf("no guest %q; there are %v", name, names)
}

// Labels are those of the guest's Node.
func (n Node) Labels() map[string]string {
	labels := map[string]string{RoleLabel: string(n.Role), GuestLabel: "true"}
	if n.Role == Storage {
		labels[StorageNodeLabel] = "true"
	}
	return labels
}

// Address is the guest's address.
func (n Node) Address() string { return fmt.Sprintf("10.77.0.%d", 10+n.Number) }

// MAC is its Ethernet address.
func (n Node) MAC() string { return fmt.Sprintf("52:54:00:77:00:%02x", 0x10+n.Number) }

// PodCIDR is the network of the pods on it.
func (n Node) PodCIDR() string { return fmt.Sprintf("10.88.%d.0/24", n.Number) }

// MachineID is 32 hexadecimal digits that stay the same however often the guest
// is recreated, and differ between guests.
func (n Node) MachineID() string {
	sum := sha256.Sum256([]byte("distort lab machine " + n.Name))
	return hex.EncodeToString(sum[:16])
}

// HostID is the guest's NVMe host identifier, a UUID. Guests are clones of one
// disk; with equal identifiers a target would take them for one host.
func (n Node) HostID() string {
	id := n.MachineID()
	return fmt.Sprintf("%s-%s-4%s-8%s-%s", id[:8], id[8:12], id[13:16], id[17:20], id[20:32])
}

// ControllerAddress is the address of the nth pod on the node Host. Addresses are used in turn.
func ControllerAddress(n int) string { return fmt.Sprintf("10.77.0.%d", 100+n%150) }

// APIServer is the URL of the API server inside the lab's network.
func APIServer() string { return fmt.Sprintf("https://%s:%d", HostAddress, APIPort) }

// Drives returns the serials of all emulated drives.
func Drives() []string {
	var serials []string
	for _, node := range Nodes() {
		serials = append(serials, node.Drives...)
	}
	return serials
}

// SPDKDrive returns the serial of a storage node's drive that is fit for SPDK, in a lab that has SPDK.
// It cannot be pulled out and put back there.
func (n Node) SPDKDrive() string { return n.Drives[drivesPerNode-1] }

// SPDKDrive returns that of the first storage node.
func SPDKDrive() string { return Nodes()[0].SPDKDrive() }

// Consumers returns the names of the two consumers.
func Consumers() [2]string { return [2]string{"consumer-1", "consumer-2"} }
