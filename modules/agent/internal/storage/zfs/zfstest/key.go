package zfstest

// key is that of an encryption root, which its clones share.
type key struct {
	root, bytes string
	loaded      bool
}

func (k *key) locked() bool { return k != nil && !k.loaded }

// property is encryptionroot or keystatus.
func (k *key) property(name string) string {
	switch {
	case k == nil:
		return "-"
	case name == "encryptionroot":
		return k.root
	case k.loaded:
		return "available"
	}
	return "unavailable"
}

// badKey says what ZFS has against a raw key, or "".
func badKey(bytes string) string {
	switch {
	case len(bytes) < 32:
		return "Raw key too short (expected 32)."
	case len(bytes) > 32:
		return "Raw key too long (expected 32)."
	}
	return ""
}

// encrypt gives a dataset that is being made its key, if it asks for one.
func (d *dataset) encrypt(bytes string, refuse func(string, ...any) error) error {
	switch {
	case d.props["encryption"] == "":
		return nil
	case d.props["keyformat"] == "":
		return refuse("Keyformat required for new encryption root.")
	case badKey(bytes) != "":
		return refuse("%s", badKey(bytes))
	}
	d.key = &key{root: d.name, bytes: bytes, loaded: true}
	return nil
}

func (h *Host) loadKey(args []string, bytes string) error {
	l, err := getopt(args, "nL:")
	if err != nil {
		return err
	}
	if len(l.operands) != 1 {
		return usage("Missing dataset argument or -a option")
	}
	_, d, err := h.open(l.operands[0])
	switch {
	case err != nil:
		return err
	case d.key == nil:
		return fail(255, "Key load error: '%s' is not encrypted.", d.name)
	case d.key.root != d.name:
		return fail(255, "Key load error: Keys must be loaded for encryption root of '%s' (%s).", d.name, d.key.root)
	case d.key.loaded && !l.flags['n']:
		return fail(255, "Key load error: Key already loaded for '%s'.", d.name)
	case badKey(bytes) != "":
		return fail(255, "Key load error: %s", badKey(bytes))
	case bytes != d.key.bytes:
		return fail(255, "Key load error: Incorrect key provided for '%s'.", d.name)
	}
	d.key.loaded = d.key.loaded || !l.flags['n']
	return nil
}
