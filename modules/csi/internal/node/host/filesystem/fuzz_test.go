package filesystem

import (
	"errors"
	"strings"
	"testing"
)

func FuzzMountOptionsStayOneOptionEach(f *testing.F) {
	f.Add("ext4", `noatime,commit=5, context="a:b:c:s0:c1,c2"`)
	f.Add("xfs", "logbufs=8,ro")
	f.Add("nfs", "nfsvers=4.1,hard,timeo=600")
	f.Fuzz(func(t *testing.T, filesystem, text string) {
		o, err := ParseMountOptions(Type(filesystem), []string{text})
		if err != nil && !errors.Is(err, ErrInvalid) {
			t.Errorf("error of no kind: %v", err)
		}
		for _, option := range append(o.data, o.nfsVersion) {
			if strings.ContainsAny(option, ",\"\x00\n") {
				t.Errorf("the kernel would get %q", option)
			}
		}
		for _, option := range o.contexts {
			if strings.Count(option, `"`) != 2 || strings.ContainsAny(option, "\x00\n") {
				t.Errorf("the kernel would get %q", option)
			}
		}
	})
}

func FuzzWhatBlkidRecognisesIsNeverBlank(f *testing.F) {
	f.Add("DEVNAME=/dev/nvme1n1\nUUID=1\nTYPE=ext4\nUSAGE=filesystem\n")
	f.Fuzz(func(t *testing.T, text string) {
		if c := parseBlkid(text); c.Blank || !c.Recognised || c.Description == "" {
			t.Errorf("read as %+v", c)
		}
	})
}

func FuzzASuperblockHasAUUIDAndIsNeverBlank(f *testing.F) {
	f.Add([]byte("XFSB"))
	f.Add(append(make([]byte, superblockOffset+ext4MagicAt), 0x53, 0xef))
	f.Fuzz(func(t *testing.T, data []byte) {
		var head [alignment]byte
		copy(head[:], data)
		if c := parseSuperblock(head); c.Blank || c.Recognised != uuidPattern.MatchString(c.UUID) {
			t.Errorf("read as %+v", c)
		}
	})
}
