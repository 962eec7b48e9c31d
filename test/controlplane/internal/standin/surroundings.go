package standin

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
)

// surroundings replace a container's file system and network for a local process. So the same
// arguments work in both places, and many Pods can share one machine.
type surroundings struct {
	// dir is the working directory of the process.
	dir string
	// mounts maps paths of emptyDir volumes to directories of this machine.
	mounts map[string]string
	// address is the listen address of the process.
	address string
}

// surround creates the directories for the volumes of a Pod's first container below dir.
func surround(pod *corev1.Pod, dir string) (surroundings, error) {
	around := surroundings{dir: dir, mounts: map[string]string{}, address: ProcessAddress(addressOf(pod.UID))}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts {
		i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name && v.EmptyDir != nil })
		if i < 0 {
			continue
		}
		// The name is short, since socket paths have a length limit.
		path := filepath.Join(dir, fmt.Sprintf("v%d", i), filepath.FromSlash(mount.SubPath))
		if err := os.MkdirAll(path, 0o700); err != nil {
			return surroundings{}, fmt.Errorf("create volume %s: %w", mount.Name, err)
		}
		around.mounts[strings.TrimSuffix(mount.MountPath, "/")] = path
	}
	return around, nil
}

// ProcessAddress returns the address of a Pod's local process on this machine. Only Linux has
// several loopback addresses by default.
func ProcessAddress(podIP string) string {
	address, err := netip.ParseAddr(podIP)
	if err != nil || !address.Is4() || runtime.GOOS != "linux" {
		return nodeAddress
	}
	octets := address.As4()
	octets[0] = 127
	return netip.AddrFrom4(octets).String()
}

// everyAddress matches a listen address that means all addresses.
var everyAddress = regexp.MustCompile(`^:[0-9]+$`)

// args rewrites a command line for this machine.
func (s surroundings) args(args []string) []string {
	translated := make([]string, 0, len(args))
	for _, arg := range args {
		flag, value, both := strings.Cut(arg, "=")
		if both && strings.HasPrefix(flag, "-") {
			translated = append(translated, flag+"="+s.text(value))
			continue
		}
		translated = append(translated, s.text(arg))
	}
	return translated
}

// env rewrites variables, NAME=VALUE, for this machine. The search path stays unchanged, even if it
// starts with the mount path of a volume.
func (s surroundings) env(variables []string) []string {
	translated := make([]string, 0, len(variables))
	for _, variable := range variables {
		name, value, _ := strings.Cut(variable, "=")
		if name == "PATH" {
			translated = append(translated, variable)
			continue
		}
		translated = append(translated, name+"="+s.text(value))
	}
	return translated
}

// text replaces a path in a volume, or a wildcard address.
func (s surroundings) text(text string) string {
	if everyAddress.MatchString(text) {
		return s.address + text
	}
	longest := ""
	for mount := range s.mounts {
		if len(mount) > len(longest) && (text == mount || strings.HasPrefix(text, mount+"/")) {
			longest = mount
		}
	}
	if longest == "" {
		return text
	}
	return s.mounts[longest] + strings.TrimPrefix(text, longest)
}

// around returns the surroundings and variables of a Pod's local process, if one was started.
func (p *processes) around(uid types.UID) (surroundings, []string, bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	own, found := p.running[uid]
	if !found || own.env == nil {
		return surroundings{}, nil, false
	}
	return own.around, own.env, true
}
