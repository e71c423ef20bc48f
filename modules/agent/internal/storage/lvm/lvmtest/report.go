package lvmtest

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	"github.com/distort-io/distort/modules/agent/internal/storage/drive/extent"
	"github.com/distort-io/distort/modules/api/capacity"
)

// Row is a line of a report of lvm.
type Row map[string]string

// Report has the tables of a report by name.
type Report map[string][]Row

func printed(reports ...Report) (string, error) {
	text, err := json.Marshal(map[string][]Report{"report": reports})
	return string(text), err
}

func number(n int64) string { return strconv.FormatInt(n, 10) }

// dashed is a UUID as lvm prints it.
func dashed(uuid string) string {
	return strings.Join([]string{uuid[:6], uuid[6:10], uuid[10:14], uuid[14:18], uuid[18:22], uuid[22:26], uuid[26:]}, "-")
}

// partsUUID stands for the hidden volumes of the pool.
var partsUUID = dashed(strings.Repeat("H", 32))

func (h *Host) fullreport() (string, error) {
	if h.extents.Size() == 0 {
		return printed()
	}
	r := Report{"pv": {{"pe_start": number(h.extents.Start), "pv_in_use": "0"}}}
	if h.group == "" {
		return printed(r)
	}
	r["pv"][0]["pv_in_use"] = "1"
	r["vg"] = []Row{{
		"vg_name": h.group, "vg_uuid": dashed(h.groupID), "vg_tags": strings.Join(h.tags, ","),
		"vg_size": number(h.extents.Size()), "vg_extent_size": number(capacity.Unit), "pv_count": "1",
	}}
	segments := func(all extent.Set, uuid string) {
		for _, s := range all {
			r["pvseg"] = append(r["pvseg"], Row{"pvseg_start": number((s.Start - h.extents.Start) / capacity.Unit), "pvseg_size": number(s.Size() / capacity.Unit), "lv_uuid": uuid})
		}
	}
	segments(h.hidden, partsUUID)
	segments(h.free(), "")
	for _, v := range h.sorted() {
		r["lv"] = append(r["lv"], Row{"lv_name": v.Name, "lv_uuid": dashed(v.UUID), "lv_size": number(v.SizeBytes), "lv_time": "1772366400", "lv_tags": strings.Join(v.tags, ",")})
		if v.thinID > 0 {
			r["seg"] = append(r["seg"], Row{"lv_uuid": dashed(v.UUID), "thin_id": strconv.Itoa(v.thinID)})
		}
		segments(v.extents, dashed(v.UUID))
	}
	return printed(r)
}

func (h *Host) lvsOfGroup() (string, error) {
	r := Report{}
	for _, v := range h.sorted() {
		row := Row{"lv_name": v.Name, "lv_tags": strings.Join(v.tags, ","), "origin": ""}
		if h.volumes[v.origin] != nil {
			row["origin"] = v.origin
		}
		r["lv"] = append(r["lv"], row)
	}
	return printed(r)
}

func (h *Host) lvs() (string, error) {
	pool := h.volumes[poolName]
	if pool == nil {
		return "", fmt.Errorf("  Failed to find logical volume %q", h.group+"/"+poolName)
	}
	row := Row{"data_percent": "", "metadata_percent": "", "lv_health_status": "", "lv_check_needed": "unknown"}
	if pool.Path != "" {
		row["data_percent"], row["metadata_percent"], row["lv_check_needed"] = fmt.Sprintf("%d.00", h.dataPercent), "10.94", ""
	}
	if pool.Path != "" && h.outOfData {
		row["lv_health_status"] = "out_of_data"
	}
	return printed(Report{"lv": {row}})
}
