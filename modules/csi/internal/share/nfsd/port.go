package nfsd

import (
	"errors"
	"fmt"

	"github.com/vishvananda/netlink"
	"golang.org/x/sys/unix"
)

// blockPort drops all that the server sends from a port, also on connections that exist. It is a routing rule, which needs no
// kernel module and outlasts this process.
func blockPort(number uint16) error {
	return changeRules("block", number, netlink.RuleAdd, unix.EEXIST)
}

func openPort(number uint16) error { return changeRules("open", number, netlink.RuleDel, unix.ENOENT) }

func changeRules(verb string, number uint16, change func(*netlink.Rule) error, doneAlready error) error {
	for _, family := range []int{unix.AF_INET, unix.AF_INET6} {
		rule := netlink.NewRule()
		rule.Family, rule.Priority, rule.Type = family, 1, unix.RTN_BLACKHOLE
		rule.IPProto, rule.Sport = unix.IPPROTO_TCP, netlink.NewRulePortRange(number, number)
		err := change(rule)
		withoutIPv6 := family == unix.AF_INET6 && (errors.Is(err, unix.EAFNOSUPPORT) || errors.Is(err, unix.EOPNOTSUPP))
		if err != nil && !errors.Is(err, doneAlready) && !withoutIPv6 {
			return fmt.Errorf("%s port %d by a routing rule: %w", verb, number, err)
		}
	}
	return nil
}
