package nvmeof

// Subsystem is what a target shall export under one NQN. It is complete: what
// it does not list must not exist.
type Subsystem struct {
	// NQN names the subsystem; see ParseNQN.
	NQN string `json:"nqn"`
	// Serial is the serial number that hosts read: 1 to 20 printable ASCII
	// characters, no space at either end. It cannot change once a host has
	// connected.
	Serial string `json:"serial"`
	// Model is the model number that hosts read: at most 40 printable ASCII
	// characters, no space at either end. Empty leaves the target's own.
	Model string `json:"model,omitempty"`
	// Namespaces are the block devices behind the subsystem, all enabled.
	Namespaces []Namespace `json:"namespaces"`
	// AllowedHosts are the NQNs of the hosts that may connect. None means
	// nobody; there is no way to say "any host".
	AllowedHosts []string `json:"allowedHosts"`
	// Keys are the DH-HMAC-CHAP secrets of allowed hosts, by NQN. A host is never admitted before
	// its keys are in place. New keys apply to new connections; Target.Revoke ends the others. A
	// host without an entry keeps what the target has for it.
	//
	// The kernel has one pair for each host, whatever the subsystem.
	Keys map[string]HostKeys `json:"-"`
	// Listeners are the addresses on which the subsystem can be reached. They
	// are shared among subsystems.
	Listeners []Listener `json:"listeners"`
	// SharedNamespaces allows other subsystems to export the same namespaces: ones with
	// the same UUID and NGUID. The kernel fences a host by removing its subsystem, so
	// hosts that must not disturb each other need one each. SPDK does not support it.
	SharedNamespaces bool `json:"sharedNamespaces,omitempty"`
	// Inaccessible puts the namespaces into the ANA state "inaccessible": no I/O reaches
	// their devices, and a host with native multipath stays connected and queues its
	// I/O. Hosts still take size and block size from the devices. SPDK does not support it.
	Inaccessible bool `json:"inaccessible,omitempty"`
}

// Namespace is one block device exported as one namespace. UUID and NGUID are
// always pinned: a target that chooses its own chooses another one at each
// rebuild, and hosts then drop the disk.
type Namespace struct {
	// NSID is the namespace identifier, 1 to 0xfffffffe.
	NSID uint32 `json:"nsid"`
	// DevicePath is the absolute, clean path of the device.
	DevicePath string `json:"devicePath"`
	// UUID is the identity by which hosts recognise the data.
	UUID UUID `json:"uuid"`
	// NGUID is the second identity; UUID.NGUID derives one.
	NGUID NGUID `json:"nguid"`
}
