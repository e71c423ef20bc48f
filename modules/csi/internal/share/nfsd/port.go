package nfsd

import (
	"errors"
	"fmt"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// blockPort drops all that the server sends, also on connections that exist. It is a routing rule, which needs no
// kernel module and outlasts this process.
func blockPort() error { return changeRules("block", netlink.RuleAdd, unix.EEXIST) }

func openPort() error { return changeRules("open", netlink.RuleDel, unix.ENOENT) }

func changeRules(verb string, change func(*netlink.Rule) error, doneAlready error) error {
	for _, family := range []int{unix.AF_INET, unix.AF_INET6} {
		rule := netlink.NewRule()
		rule.Family, rule.Priority, rule.Type = family, 1, unix.RTN_BLACKHOLE
		rule.IPProto, rule.Sport = unix.IPPROTO_TCP, netlink.NewRulePortRange(port, port)
		err := change(rule)
		withoutIPv6 := family == unix.AF_INET6 && (errors.Is(err, unix.EAFNOSUPPORT) || errors.Is(err, unix.EOPNOTSUPP))
		if err != nil && !errors.Is(err, doneAlready) && !withoutIPv6 {
			return fmt.Errorf("%s port %d by a routing rule: %w", verb, port, err)
		}
	}
	return nil
}
