package spdkfake

import (
	"os"
	"path/filepath"
	"slices"
)

var errNoKey = rpcError{-126, "Required key not available"}

// hostKeys are names in the keyring; empty means none.
type hostKeys struct{ host, controller string }

// addKey looks at the real file, as SPDK does.
func addKey(x *call) {
	var in struct {
		Name string `json:"name"`
		Path string `json:"path"`
	}
	if !x.decode(&in) {
		return
	}
	p := x.server.process
	switch info, err := os.Stat(in.Path); {
	case slices.Contains(p.keys, in.Name):
		x.refuse(errExists)
	case !filepath.IsAbs(in.Path), err == nil && info.Mode()&0o077 != 0:
		x.refuse(errPerm)
	case err != nil:
		x.refuse(errNoFile)
	default:
		p.keys = append(p.keys, in.Name)
		x.ok(true)
	}
}

func removeKey(x *call) {
	var in struct {
		Name string `json:"name"`
	}
	if !x.decode(&in) {
		return
	}
	p := x.server.process
	if i := slices.Index(p.keys, in.Name); i < 0 {
		x.refuse(errNoKey)
	} else {
		p.keys = slices.Delete(p.keys, i, i+1)
		x.ok(true)
	}
}

// known refuses names that the keyring does not have.
func (x *call) known(k hostKeys) bool {
	for _, name := range []string{k.host, k.controller} {
		if name != "" && !slices.Contains(x.server.process.keys, name) {
			x.refuse(badParams)
			return false
		}
	}
	return true
}

func setKeys(x *call) {
	var in struct {
		NQN           string `json:"nqn"`
		Host          string `json:"host"`
		Key           string `json:"dhchap_key,omitempty"`
		ControllerKey string `json:"dhchap_ctrlr_key,omitempty"`
	}
	if !x.decode(&in) {
		return
	}
	switch sub, keys := x.usable(in.NQN), (hostKeys{in.Key, in.ControllerKey}); {
	case sub == nil, !x.known(keys):
	case !slices.Contains(sub.hosts, in.Host):
		x.refuse(errInval)
	default:
		sub.keys[in.Host] = keys
		x.ok(true)
	}
}
