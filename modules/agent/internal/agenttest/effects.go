package agenttest

import (
	"fmt"
	"runtime"
	"sync"
)

// EffectKind is a kind of effect. Each is counted by itself when a process is killed at its n-th effect.
type EffectKind int

// Kinds of effects.
const (
	APIWrite EffectKind = iota
	ConfigfsChange
	DriveProgram
	ZFSProgram
	NFSChange
	SysfsChange
	SPDKCall
)

// EffectLog has the call site of each effect, in order. A nil EffectLog notes nothing.
type EffectLog struct {
	mu    sync.Mutex
	sites map[EffectKind][]string
}

// Add notes an effect.
func (l *EffectLog) Add(kind EffectKind, site string) {
	if l == nil {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.sites == nil {
		l.sites = map[EffectKind][]string{}
	}
	l.sites[kind] = append(l.sites[kind], site)
}

// Take returns the effects since the last call.
func (l *EffectLog) Take() map[EffectKind][]string {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	taken := l.sites
	l.sites = nil
	return taken
}

// note records an effect. Its call site includes the callers, since many effects pass through one helper.
func (n *Node) note(kind EffectKind) {
	n.Sites.note()
	if n.Effects != nil {
		var callers [16]uintptr
		runtime.Callers(2, callers[:])
		n.Effects.Add(kind, fmt.Sprint(callers))
	}
}
