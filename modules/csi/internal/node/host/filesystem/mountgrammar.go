package filesystem

import (
	"errors"
	"regexp"
	"slices"

	"golang.org/x/sys/unix"
)

const atimeFlags = unix.MS_NOATIME | unix.MS_RELATIME | unix.MS_STRICTATIME

// genericOptions are those of mount(8) that the kernel takes as bits.
var genericOptions = map[string]struct{ set, clear uintptr }{
	"ro": {set: unix.MS_RDONLY}, "rw": {},
	"nosuid": {set: unix.MS_NOSUID}, "suid": {clear: unix.MS_NOSUID},
	"nodev": {set: unix.MS_NODEV}, "dev": {clear: unix.MS_NODEV},
	"noexec": {set: unix.MS_NOEXEC}, "exec": {clear: unix.MS_NOEXEC},
	"noatime": {unix.MS_NOATIME, atimeFlags}, "atime": {clear: unix.MS_NOATIME},
	"relatime": {unix.MS_RELATIME, atimeFlags}, "norelatime": {clear: unix.MS_RELATIME},
	"strictatime": {unix.MS_STRICTATIME, atimeFlags}, "nostrictatime": {clear: unix.MS_STRICTATIME},
	"nodiratime": {set: unix.MS_NODIRATIME}, "diratime": {clear: unix.MS_NODIRATIME},
	"lazytime": {set: unix.MS_LAZYTIME}, "nolazytime": {clear: unix.MS_LAZYTIME},
	"sync": {set: unix.MS_SYNCHRONOUS}, "async": {clear: unix.MS_SYNCHRONOUS}, "dirsync": {set: unix.MS_DIRSYNC},
	"iversion": {set: unix.MS_I_VERSION}, "noiversion": {clear: unix.MS_I_VERSION},
	"nosymfollow": {set: unix.MS_NOSYMFOLLOW}, "symfollow": {clear: unix.MS_NOSYMFOLLOW},
	"silent": {set: unix.MS_SILENT}, "loud": {clear: unix.MS_SILENT},
	"user": {set: unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC}, "users": {set: unix.MS_NOSUID | unix.MS_NODEV | unix.MS_NOEXEC},
	"owner": {set: unix.MS_NOSUID | unix.MS_NODEV}, "group": {set: unix.MS_NOSUID | unix.MS_NODEV},
}

// The options of SELinux, and their value with or without quotes.
var (
	contextOptions = []string{"context", "fscontext", "defcontext", "rootcontext"}
	contextLabel   = regexp.MustCompile(`^(?:"([\w.-]+(?::[\w.,-]+){2,})"|([\w.-]+(?::[\w.-]+){2,}))$`)
)

// effect is what becomes of an option that is accepted.
type effect int

const (
	// passed options go to the kernel.
	passed effect = iota
	// ignored options are meant for mount(8) or fstab, or say what the driver does anyway.
	ignored
	// version chooses the version of NFS.
	version
)

// rule matches whole options, in lower case. The first that matches decides.
type rule struct {
	pattern *regexp.Regexp
	effect  effect
	// refusal is the reason, if the options are refused.
	refusal string
}

func whole(pattern string) *regexp.Regexp { return regexp.MustCompile(`^(?:` + pattern + `)$`) }
func pass(pattern string) rule            { return rule{pattern: whole(pattern), effect: passed} }
func ignore(pattern string) rule          { return rule{pattern: whole(pattern), effect: ignored} }
func refuse(pattern, why string) rule     { return rule{pattern: whole(pattern), refusal: why} }

const (
	number = `=[0-9]{1,10}`

	otherDevice = "it names another device"
	noReplay    = "without its journal replayed, the filesystem of a node that failed is inconsistent"
	noFlush     = "without flushes, data that was synced is lost when the storage node loses power"
)

// commonRules are the rest of mount(8).
var commonRules = []rule{
	ignore(`defaults|auto|noauto|nofail|_netdev|nouser|nomand|seclabel|comment=.*|x-mount\.mkdir(=[0-7]+)?`),
	refuse(`r?bind|move|remount|loop(=.*)?|(offset|sizelimit)=.*|r?(shared|slave|private|unbindable)|x-mount\..*|verity\..*`,
		"the driver decides what is mounted, and where"),
	ignore(`x-[a-z0-9.-]+(=.*)?`),
}

// rules follow ext4(5), xfs(5), nfs(5) and the kernel's documentation. Whether a node's
// kernel still has an option, and whether it suits the filesystem, the mount tells.
var rules = map[Type][]rule{
	Ext4: {
		pass(`(no)?(acl|user_xattr|discard|delalloc|auto_da_alloc|block_validity|journal_checksum|init_itable|grpid|quota|mbcache)`),
		pass(`bsddf|minixdf|bsdgroups|sysvgroups|debug|nouid32|oldalloc|orlov|i_version|inlinecrypt|(usr|grp|prj)quota`),
		pass(`journal_async_commit|dioread_(no)?lock|(no)?warn_on_error|no_prefetch_block_bitmaps|barrier(=1)?`),
		pass(`errors=(continue|remount-ro)|data=(journal|ordered|writeback)|data_err=(ignore|abort)|dax=(never|inode)`),
		pass(`jqfmt=vfs(old|v0|v1)|(usr|grp)jquota=[\w.-]*|journal_ioprio=[0-7]|mb_optimize_scan=[01]`),
		pass(`(commit|resuid|resgid|sb|stripe|inode_readahead_blks|m(in|ax)_batch_time|init_itable|max_dir_size_kb)` + number),
		ignore(`nocheck|check=none`),
		refuse(`journal_(dev|path)=.*`, otherDevice),
		refuse(`noload|norecovery`, noReplay),
		refuse(`nobarrier|barrier=0`, noFlush),
		refuse(`errors=panic`, "a volume that is lost or fenced would stop the whole node"),
		refuse(`abort`, "it shuts the filesystem down"),
	},
	XFS: {
		pass(`(no)?(attr2|discard|grpid|ikeep|largeio|quota)|bsdgroups|sysvgroups|filestreams|inode(32|64)|noalign|swalloc|wsync`),
		pass(`(u|usr|g|grp|p|prj)quota|[ugp]?qnoenforce|dax=(never|inode)`),
		pass(`allocsize=[0-9]{1,10}[kmg]?|logbufs=[2-8]|logbsize=((16|32|64|128|256)k|16384|32768|65536|131072|262144)`),
		pass(`(sunit|swidth)` + number),
		ignore(`nouuid|barrier|acl|user_xattr`),
		refuse(`(logdev|rtdev)=.*`, otherDevice),
		refuse(`norecovery`, noReplay),
		refuse(`nobarrier`, noFlush),
	},
	NFS: {
		{pattern: whole(`(nfs)?vers=4(\.[012])?`), effect: version},
		pass(`(no)?(ac|acl|cto|lock|fsc|rdirplus|sharecache|softreval)|lookupcache=(all|none|pos|positive)|write=(lazy|eager|wait)`),
		pass(`local_lock=(all|flock|posix|none)|(nconnect|max_connect)=([1-9]|1[0-6])|minorversion=[012]`),
		pass(`(timeo|retrans|[rw]size|actimeo|ac(reg|dir)(min|max))` + number),
		ignore(`hard|(no)?intr|bg|fg|retry=[0-9]+|sloppy|(no)?resvport|tcp|proto=tcp6?|port=(0|2049)|sec=sys|xprtsec=none|nomigration|notrunkdiscovery`),
		refuse(`(nfs)?vers=.*`, "datasets are served by NFS 4.0 to 4.2, whose client state a fence revokes"),
		refuse(`soft|softerr`, "writes would be dropped while the storage node is away; mounts are hard"),
		refuse(`(addr|clientaddr|port|mount(host|addr|port|proto|vers))=.*|migration|trunkdiscovery`, "the driver decides which server is reached"),
		refuse(`udp|rdma|proto=.*`, "datasets are served over TCP"),
		refuse(`(sec|xprtsec)=.*`, "datasets are exported with sec=sys and without TLS"),
	},
}

var manuals = map[Type]string{Ext4: "ext4(5)", XFS: "xfs(5)", NFS: "nfs(5)"}

// ruleFor returns the rule that accepts an option, or the reason that none does.
func ruleFor(t Type, option string) (rule, error) {
	for _, r := range slices.Concat(commonRules, rules[t]) {
		switch {
		case !r.pattern.MatchString(option):
		case r.refusal != "":
			return rule{}, errors.New(r.refusal)
		default:
			return r, nil
		}
	}
	return rule{}, errors.New("want an option of mount(8) or " + manuals[t] + " with a valid value")
}
