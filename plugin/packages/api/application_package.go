package api

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ApplicationPackage is a package that at least one repository offers. It has the name of the
// package.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type ApplicationPackage struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	Status ApplicationPackageStatus `json:"status,omitempty"`
}

// ApplicationPackageList is a list of ApplicationPackages.
//
// +k8s:deepcopy-gen:interfaces=k8s.io/apimachinery/pkg/runtime.Object
type ApplicationPackageList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitempty"`

	Items []ApplicationPackage `json:"items"`
}

// ApplicationPackageStatus is the observed state of an ApplicationPackage.
type ApplicationPackageStatus struct {
	// AvailableRepositories lists the repositories that offer the package, sorted.
	AvailableRepositories []string `json:"availableRepositories,omitempty"`
	// ReleaseChannels maps repositories and channels to versions.
	ReleaseChannels map[string]map[string]string `json:"releaseChannels,omitempty"`
	// UsedBy lists the Applications. UsedByCount is their number.
	UsedBy      []PackageUser `json:"usedBy,omitempty"`
	UsedByCount int           `json:"usedByCount"`
}

// PackageUser is an Application that uses a package.
type PackageUser struct {
	Namespace      string `json:"namespace"`
	Name           string `json:"name,omitempty"`
	Version        string `json:"version,omitempty"`
	RepositoryName string `json:"repositoryName,omitempty"`
	// Instances repeats Name for readers of the older format.
	Instances []string `json:"instances,omitempty"`
}
