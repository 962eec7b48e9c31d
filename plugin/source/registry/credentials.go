package registry

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"oras.land/oras-go/v2/registry/remote/auth"
	"oras.land/oras-go/v2/registry/remote/credentials"
)

// credentialStore holds the credentials of one file.
type credentialStore struct {
	file  string
	store credentials.Store
	// err is set instead of store if the file is invalid.
	err error
}

func (s credentialStore) find(ctx context.Context, host string) (auth.Credential, error) {
	if s.err != nil {
		return auth.EmptyCredential, fmt.Errorf("read registry credentials: %w", s.err)
	}
	found, err := s.store.Get(ctx, serverAddress(host))
	if err != nil {
		return auth.EmptyCredential, fmt.Errorf("credentials for %s from %s: %w", host, s.file, err)
	}
	return found, nil
}

// openStores reads the docker configuration in config and the credential files that
// exist.
func openStores(config []byte, files []string) ([]credentialStore, error) {
	var stores []credentialStore
	if len(config) > 0 {
		store, err := credentials.NewMemoryStoreFromDockerConfig(config)
		if err != nil {
			// The library's error may quote parts of the configuration.
			return nil, errors.New("read registry credentials: the given docker configuration is invalid")
		}
		stores = append(stores, credentialStore{file: "the given docker configuration", store: store})
	}
	for _, file := range files {
		_, err := os.Stat(file)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		store, err := credentials.NewStore(file, credentials.StoreOptions{})
		stores = append(stores, credentialStore{file: file, store: store, err: err})
	}
	return stores, nil
}

// credential returns the login of a host at a position, counted from 0. If the host has fewer
// logins, it is empty, and requests are anonymous.
func (c *Client) credential(ctx context.Context, host string, position int) (auth.Credential, error) {
	found, err := c.findCredential(ctx, host, position)
	if err != nil {
		return auth.EmptyCredential, err
	}
	if found != auth.EmptyCredential {
		c.addSecrets(found.Username+":"+found.Password, found.Password, found.RefreshToken, found.AccessToken)
		c.mu.Lock()
		c.authenticated = true
		c.mu.Unlock()
	}
	return found, nil
}

// findCredential reads only as many sources as it needs, because a credential helper may ask the user.
// A broken source is only an error if no later one has a login.
func (c *Client) findCredential(ctx context.Context, host string, position int) (auth.Credential, error) {
	var all []auth.Credential
	given := c.options.Credentials
	if !given.isEmpty() && (given.Host == "" || serverAddress(given.Host) == serverAddress(host)) {
		all = append(all, auth.Credential{
			Username:     given.Username,
			Password:     given.Password,
			RefreshToken: given.Token,
		})
	}
	if position < len(all) {
		return all[position], nil
	}
	stores, err := c.stores()
	if err != nil {
		return auth.EmptyCredential, err
	}
	var readErr error
	for _, s := range stores {
		found, err := s.find(ctx, host)
		if readErr == nil {
			readErr = err
		}
		if found != auth.EmptyCredential && !slices.Contains(all, found) {
			all = append(all, found)
		}
		if position < len(all) {
			return found, nil
		}
	}
	return auth.EmptyCredential, readErr
}

// serverAddress returns the key of a host in credential files.
func serverAddress(host string) string { return credentials.ServerAddressFromRegistry(host) }
