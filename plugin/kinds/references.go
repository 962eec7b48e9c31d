package kinds

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"

// Use is the way in which a Pod uses another object.
type Use int

// The uses of an object.
const (
	AsAccount Use = iota
	AsPullSecret
	AsVolume
	AsVariable // one key, by env
	AsEnvFrom  // all keys
)

// Reference is a place in a Pod that names an object of its namespace.
type Reference struct {
	Kind, Name string
	Use        Use
	Optional   bool
	// Keys are the keys that the reference names. Without keys, it uses the whole object.
	Keys []string
	// Parent is the volume or the container with the reference. Source is the mapping with the name.
	Parent, Source map[string]any
	// Prefix is put before the names of the variables of AsEnvFrom.
	Prefix string
}

// References lists the references in the spec of a Pod, in their order.
func References(pod map[string]any) []Reference {
	var found references
	found.add(Reference{Kind: "ServiceAccount", Use: AsAccount, Source: pod}, "serviceAccountName")
	for _, secret := range fields.MapsAt(pod, "imagePullSecrets") {
		found.add(Reference{Kind: "Secret", Use: AsPullSecret, Source: secret}, "name")
	}
	for _, volume := range fields.MapsAt(pod, "volumes") {
		found.addVolume(volume, volume)
		for _, part := range fields.MapsAt(fields.MapAt(volume, "projected"), "sources") {
			found.addVolume(volume, part)
		}
	}
	for _, container := range Containers(pod) {
		found.addEnvironment(container)
	}
	return found
}

type references []Reference

// add adds a reference if its source has a name in this field.
func (list *references) add(r Reference, nameField string) {
	if r.Name = fields.TextAt(r.Source, nameField); r.Name == "" {
		return
	}
	r.Optional = r.Source["optional"] == true
	for _, item := range append(fields.MapsAt(r.Source, "items"), r.Source) {
		if key := fields.TextAt(item, "key"); key != "" {
			r.Keys = append(r.Keys, key)
		}
	}
	*list = append(*list, r)
}

// addVolume reads a volume, or one part of a projected volume.
func (list *references) addVolume(volume, part map[string]any) {
	add := func(kind, field, nameField string) {
		list.add(Reference{Kind: kind, Use: AsVolume, Parent: volume, Source: fields.MapAt(part, field)}, nameField)
	}
	add("ConfigMap", "configMap", "name")
	add("Secret", "secret", "secretName")
	add("Secret", "secret", "name")
	add("PersistentVolumeClaim", "persistentVolumeClaim", "claimName")
}

func (list *references) addEnvironment(container map[string]any) {
	add := func(kind string, use Use, from map[string]any, field string) {
		list.add(Reference{Kind: kind, Use: use, Parent: container, Source: fields.MapAt(from, field), Prefix: fields.TextAt(from, "prefix")}, "name")
	}
	for _, from := range fields.MapsAt(container, "envFrom") {
		add("ConfigMap", AsEnvFrom, from, "configMapRef")
		add("Secret", AsEnvFrom, from, "secretRef")
	}
	for _, variable := range fields.MapsAt(container, "env") {
		add("ConfigMap", AsVariable, fields.MapAt(variable, "valueFrom"), "configMapKeyRef")
		add("Secret", AsVariable, fields.MapAt(variable, "valueFrom"), "secretKeyRef")
	}
}
