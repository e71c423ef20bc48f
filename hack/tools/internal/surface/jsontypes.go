package surface

import (
	"cmp"
	"go/types"
	"reflect"
	"slices"
	"strings"

	"github.com/distort-io/distort/hack/tools/internal/repo"
)

// alwaysPresent is the property of a field that is printed also when it is empty.
const alwaysPresent = "presence when empty"

// addJSON adds what encoding/json makes of a type. Above are the types that contain it,
// at which a recursive type ends.
func (s Surface) addJSON(name string, t types.Type, above []types.Type) {
	is := func(kind string, has ...string) { s.add(Item{Name: name, Types: []string{kind}, Has: has}) }
	if pointer, ok := t.Underlying().(*types.Pointer); ok {
		t = pointer.Elem()
	}
	switch {
	case hasMethod(t, "MarshalJSON"):
		is(types.TypeString(t, (*types.Package).Name))
		return
	case hasMethod(t, "MarshalText"):
		is("string")
		return
	case slices.ContainsFunc(above, func(other types.Type) bool { return types.Identical(t, other) }):
		is("recursive")
		return
	}
	above = append(slices.Clip(above), t)
	switch u := t.Underlying().(type) {
	case *types.Struct:
		is("object")
		s.addFields(name, u, above)
	case *types.Map:
		is("object")
		s.addJSON(name+".*", u.Elem(), above)
	case interface{ Elem() types.Type }:
		is("array")
		s.addJSON(name+"[]", u.Elem(), above)
	case *types.Basic:
		switch {
		case u.Info()&types.IsString != 0:
			is("string", prefixed("value", constantsOf(t))...)
		case u.Info()&types.IsBoolean != 0:
			is("boolean")
		case u.Info()&types.IsInteger != 0:
			is("integer")
		default:
			is("number")
		}
	default:
		s.add(Item{Name: name})
	}
}

func (s Surface) addFields(name string, fields *types.Struct, above []types.Type) {
	for i := range fields.NumFields() {
		field, tag := fields.Field(i), reflect.StructTag(fields.Tag(i)).Get("json")
		key, options, _ := strings.Cut(tag, ",")
		switch {
		case tag == "-":
		case field.Embedded() && key == "":
			s.addJSON(name, field.Type(), above)
		case field.Exported():
			below := name + "." + cmp.Or(key, field.Name())
			if !strings.Contains(options, "omit") {
				s.add(Item{Name: below, Has: []string{alwaysPresent}})
			}
			s.addJSON(below, field.Type(), above)
		}
	}
}

func hasMethod(t types.Type, name string) bool {
	return types.NewMethodSet(types.NewPointer(t)).Lookup(nil, name) != nil
}

// constantsOf lists the values of the exported constants of a type of this repository.
func constantsOf(t types.Type) []string {
	named, ok := types.Unalias(t).(*types.Named)
	if !ok || !strings.HasPrefix(named.Obj().Pkg().Path(), repo.ModulePrefix) {
		return nil
	}
	var values []string
	scope := named.Obj().Pkg().Scope()
	for _, name := range scope.Names() {
		if c, ok := scope.Lookup(name).(*types.Const); ok && c.Exported() && types.Identical(c.Type(), t) {
			values = append(values, c.Val().ExactString())
		}
	}
	return values
}
