package lvol_test

import (
	"errors"
	"fmt"
	"testing"

	"github.com/distort-io/distort/modules/nvmeof/spdk/lvol"
)

// grown is a volume that was expanded after a snapshot, from within its first extent page to its third.
func (r *rig) grown(last string) (v, snapshot lvol.Volume, blocks data) {
	v, blocks = r.create("v", 4*mib, false), data{0: "first"}
	r.write(v, blocks)
	snapshot = r.got(r.v.Snapshot(r.Context(), v.UUID, "s"))
	r.got(r.v.Grow(r.Context(), v.UUID, 24*mib))
	if last != "" {
		blocks[19*mib] = last
		r.write(v, data{19 * mib: last})
	}
	return v, snapshot, blocks
}

func (r *rig) deleteBare(v lvol.Volume) {
	r.must(r.client.Call(r.Context(), "bdev_lvol_delete", raw(fmt.Sprintf(`{"name":%q}`, v.UUID)), nil))
}

// If this fails on a newer SPDK, Delete need not inflate there.
func TestSPDKLosesAVolumeThatOutgrewItsDeletedSnapshot(t *testing.T) {
	t.Run("written", func(t *testing.T) {
		onBoth(t, true, func(r *rig) {
			v, snapshot, _ := r.grown("last")
			r.deleteBare(snapshot)
			r.restart()
			if found, err := r.v.Get(r.Context(), v.UUID); !errors.Is(err, lvol.ErrNotFound) {
				r.Errorf("%+v, %v", found, err)
			}
		})
	})
	t.Run("not written", func(t *testing.T) {
		onBoth(t, true, func(r *rig) {
			v, snapshot, _ := r.grown("")
			r.deleteBare(snapshot)
			r.restart()
			if found := r.got(r.v.Get(r.Context(), v.UUID)); found.SizeBytes != 20*mib {
				r.Errorf("it has %d MiB", found.SizeBytes/mib)
			}
		})
	})
}

func TestAVolumeOutlivesASmallerSnapshot(t *testing.T) {
	for name, remove := range map[string]func(r *rig, v, snapshot lvol.Volume){
		"deleted with care": func(r *rig, _, snapshot lvol.Volume) { r.must(r.plain.Delete(r.Context(), snapshot.UUID)) },
		"saved afterwards": func(r *rig, v, snapshot lvol.Volume) {
			r.deleteBare(snapshot)
			r.got(r.v.InflateAll(r.Context(), v.UUID))
		},
	} {
		for _, rotating := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, rotating %t", name, rotating), func(t *testing.T) {
				onBoth(t, true, func(r *rig) {
					v, snapshot, blocks := r.grown("last")
					newer := v
					if rotating {
						newer = r.got(r.v.Snapshot(r.Context(), v.UUID, "newer"))
					}
					remove(r, v, snapshot)
					r.restart()
					r.holds(v, 24*mib, blocks)
					r.holds(newer, 24*mib, blocks)
				})
			})
		}
	}
}

func TestASnapshotWithoutClonesIsRestoredAfterARestart(t *testing.T) {
	onBoth(t, false, func(r *rig) {
		v, snapshot, _ := r.grown("")
		r.must(r.v.Delete(r.Context(), v.UUID))
		r.restart()
		r.holds(r.got(r.v.Copy(r.Context(), snapshot.UUID, "copy")), 4*mib, data{0: "first"})
		r.restart()
		r.holds(r.got(r.v.Clone(r.Context(), snapshot.UUID, "clone")), 4*mib, data{0: "first"})
	})
}

// Each way is first shown to leave data without isolation, on a device whose unmap does nothing.
func TestFreeClustersReadZero(t *testing.T) {
	secret := data{0: "secret", mib: "secret"}
	written := func(r *rig, v *lvol.Volumes, thin bool) lvol.Volume {
		made := r.got(v.Ensure(r.Context(), lvol.Spec{StoreUUID: r.store, Name: "v", SizeBytes: 2 * mib, Thin: thin, Zero: true}))
		r.write(made, secret)
		return made
	}
	discard := func(r *rig, v lvol.Volume) { r.use(v, func(c consumer) { r.must(c.Discard(1, 0, 2*mib)) }) }
	for name, leave := range map[string]func(*rig, *lvol.Volumes){
		"a discard on a thin volume": func(r *rig, v *lvol.Volumes) { discard(r, written(r, v, true)) },
		"a discard after a snapshot": func(r *rig, v *lvol.Volumes) {
			made := written(r, v, false)
			r.must(v.Delete(r.Context(), r.got(v.Snapshot(r.Context(), made.UUID, "s")).UUID))
			discard(r, made)
		},
		"a deleted copy": func(r *rig, v *lvol.Volumes) {
			snapshot := r.got(v.Snapshot(r.Context(), written(r, v, false).UUID, "s"))
			if v == r.plain {
				r.got(v.Inflate(r.Context(), r.got(v.Clone(r.Context(), snapshot.UUID, "copy")).UUID))
			}
			r.must(v.Delete(r.Context(), r.got(v.Copy(r.Context(), snapshot.UUID, "copy")).UUID))
		},
	} {
		for _, isolated := range []bool{false, true} {
			t.Run(fmt.Sprintf("%s, isolated %t", name, isolated), func(t *testing.T) {
				onBoth(t, false, func(r *rig) {
					v := r.plain
					if isolated {
						v = r.v
					}
					leave(r, v)
					if left := r.residue(v); (len(left) == 0) != isolated {
						r.Errorf("a new volume reads %v", left)
					}
				})
			})
		}
	}
}

// The target is killed later and later, until the deletion has ended before that.
func TestAKilledDeletionLeavesNoData(t *testing.T) {
	onBoth(t, false, func(r *rig) {
		const size = 192 * mib
		blocks, cut := data{}, 0
		for offset := uint64(0); offset < size; offset += 8 * mib {
			blocks[offset] = "secret"
		}
		for n, ended := 1, false; !ended; n++ {
			v := r.create("v", size, false)
			r.holds(v, size, data{})
			r.write(v, blocks)
			ended = r.restartDuring(n, func() error { return r.v.Delete(r.Context(), v.UUID) }) == nil
			if _, err := r.v.Get(r.Context(), v.UUID); !ended && errors.Is(err, lvol.ErrNotFound) {
				cut++
			}
			r.must(r.v.Delete(r.Context(), v.UUID))
		}
		if left := r.residue(r.v); len(left) > 0 || cut == 0 {
			r.Errorf("after %d deletions that were cut off, a new volume reads %v", cut, left)
		}
	})
}

// A write that is cut off after its copy leaves data in the lowest free cluster. A discard without
// isolation puts it there too, and at a known moment.
func TestTheNextClustersAreClearedAfterARestartWithSnapshots(t *testing.T) {
	onBoth(t, false, func(r *rig) {
		r.got(r.v.Snapshot(r.Context(), r.create("v", mib, false).UUID, "s"))
		thin := r.got(r.plain.Ensure(r.Context(), lvol.Spec{StoreUUID: r.store, Name: "thin", SizeBytes: mib, Thin: true}))
		r.write(thin, data{0: "secret"})
		r.use(thin, func(c consumer) { r.must(c.Discard(1, 0, mib)) })
		r.restart()
		if left := r.residue(r.v); len(left) > 0 {
			r.Errorf("a new volume reads %v", left)
		}
	})
}

func TestThinVolumesStayThinWhereUnmapZeroes(t *testing.T) {
	onBoth(t, true, func(r *rig) {
		v := r.create("v", 2*mib, true)
		r.must(r.v.Delete(r.Context(), r.got(r.v.Snapshot(r.Context(), v.UUID, "s")).UUID))
		if v = r.got(r.v.Get(r.Context(), v.UUID)); !v.Thin {
			r.Errorf("%+v", v)
		}
	})
}

func TestFullMetadataIsNamedAndAllowsADeletion(t *testing.T) {
	onBoth(t, true, func(r *rig) {
		first := r.create("first", mib, false)
		var err error
		for i := 0; err == nil; i++ {
			_, err = r.v.Ensure(r.Context(), lvol.Spec{StoreUUID: r.store, Name: fmt.Sprint("v", i), SizeBytes: 1, Thin: true})
		}
		if !errors.Is(err, lvol.ErrNoSpace) {
			r.Fatal(err)
		}
		r.Log(err)
		r.must(r.v.Delete(r.Context(), first.UUID))
		r.create("next", mib, false)
	})
}

// A host may write an image of a store into its volume.
func TestOnlyAnExaminedVolumeIsClaimedByItsContents(t *testing.T) {
	onBoth(t, true, func(r *rig) {
		v := r.create("v", 64*mib, false)
		_, err := r.plain.EnsureStore(r.Context(), lvol.StoreSpec{Device: "tenant", Bdev: v.UUID})
		r.must(err)
		r.restart()
		if v = r.got(r.v.Get(r.Context(), v.UUID)); v.Claimed {
			r.Fatal("it is claimed")
		}
		r.must(r.client.Call(r.Context(), "bdev_examine", raw(fmt.Sprintf(`{"name":%q}`, v.UUID)), nil))
		r.must(r.client.Call(r.Context(), "bdev_wait_for_examine", nil, nil))
		if v = r.got(r.v.Get(r.Context(), v.UUID)); !v.Claimed {
			r.Error("it is not claimed after it was examined")
		}
	})
}

func TestAStoreHasTheMetadataThatItIsAskedFor(t *testing.T) {
	onBoth(t, true, func(r *rig) {
		r.must(r.v.DeleteStore(r.Context(), r.store))
		store, err := r.v.EnsureStore(r.Context(), lvol.StoreSpec{Device: "small", Bdev: "disk", MetadataPages: 130})
		r.must(err)
		r.store = store.UUID
		for i := range 63 {
			r.create(fmt.Sprint("v", i), lvol.ClusterBytes, false)
		}
	})
}
