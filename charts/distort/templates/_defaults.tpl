{{/*
`helm upgrade --reuse-values` replaces this chart's values.yaml with that of the installed release.
distort.defaults brings such values up to date, in place. Every template that reads values includes
it first, because Helm promises no order of templates. Only the first call changes anything.

Templates cannot read values.yaml, so files/defaults.yaml is a copy of it. files/released has the
values.yaml of each release. A value that the release had and that is absent now was set to null.

It leaves the paths of two kinds of values in .Values.reused, for NOTES.txt: the resources that it
has replaced, and the values that keep a default which this chart has changed.
*/}}
{{- define "distort.defaults" -}}
{{- if not .Values.reused -}}
  {{- $new := .Files.Get "files/defaults.yaml" | fromYaml -}}
  {{- $report := dict "replaced" list "kept" list -}}
  {{- if ne (toString .Values.defaultsVersion) $new.defaultsVersion -}}
    {{- $old := include "distort.reusedFile" (dict "root" . "defaults" $new) | .Files.Get | fromYaml -}}
    {{- include "distort.updateValues" (dict "values" .Values "old" $old "new" (omit $new "defaultsVersion") "prefix" "" "report" $report) -}}
  {{- end -}}
  {{- $_ := set .Values "reused" $report -}}
{{- end -}}
{{- end -}}

{{/* The file with the defaults that Helm has reused. Releases up to 0.2.0 have no defaultsVersion,
     so this takes the release that differs from the values in the fewest keys. */}}
{{- define "distort.reusedFile" -}}
{{- $best := printf "files/released/%s.yaml" (toString .root.Values.defaultsVersion) -}}
{{- if not (.root.Files.Get $best) -}}
  {{- $known := include "distort.paths" (dict "values" .defaults "prefix" "") | splitList " " -}}
  {{- $present := include "distort.paths" (dict "values" .root.Values "prefix" "") | splitList " " -}}
  {{- $fewest := len $known -}}
  {{- range $file, $_ := .root.Files.Glob "files/released/*.yaml" -}}
    {{- $released := include "distort.paths" (dict "values" ($.root.Files.Get $file | fromYaml) "prefix" "") | splitList " " -}}
    {{- $differences := 0 -}}
    {{- range $known -}}
      {{- if ne (has . $released) (has . $present) -}}
        {{- $differences = add1 $differences -}}
      {{- end -}}
    {{- end -}}
    {{- if le $differences $fewest -}}
      {{- $best = $file -}}
      {{- $fewest = $differences -}}
    {{- end -}}
  {{- end -}}
{{- end -}}
{{- $best -}}
{{- end -}}

{{/* The paths of all values that are not maps, each followed by a space. */}}
{{- define "distort.paths" -}}
{{- range $key, $value := .values -}}
  {{- if kindIs "map" $value -}}
    {{- include "distort.paths" (dict "values" $value "prefix" (print $.prefix $key ".")) -}}
  {{- else -}}
    {{- print $.prefix $key " " -}}
  {{- end -}}
{{- end -}}
{{- end -}}

{{/* Updates one map of the values from the old defaults to the new ones. Helm does not tell a default
     from the same value set by the user, so a changed default is kept. Resources are the exception,
     because new programs may not fit the old limits: they are replaced if no part of them was changed. */}}
{{- define "distort.updateValues" -}}
{{- range $key, $new := .new -}}
  {{- $path := print $.prefix $key -}}
  {{- $old := get $.old $key -}}
  {{- $value := get $.values $key -}}
  {{- $outdated := and (hasKey $.old $key) (eq (toJson $value) (toJson $old)) (ne (toJson $old) (toJson $new)) -}}
  {{- if not (hasKey $.values $key) -}}
    {{- if not (hasKey $.old $key) -}}
      {{- $_ := set $.values $key $new -}}
    {{- end -}}
  {{- else if and $outdated (hasSuffix "resources" (lower $key)) -}}
    {{- $_ := set $.values $key $new -}}
    {{- $_ := set $.report "replaced" (append $.report.replaced $path) -}}
  {{- else if and (kindIs "map" $value) (kindIs "map" $new) -}}
    {{- include "distort.updateValues" (dict "values" $value "old" ($old | default dict) "new" $new "prefix" (print $path ".") "report" $.report) -}}
  {{- else if $outdated -}}
    {{- $_ := set $.report "kept" (append $.report.kept $path) -}}
  {{- end -}}
{{- end -}}
{{- end -}}
