package snapshot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"strings"
	"time"

	clientv3 "go.etcd.io/etcd/client/v3"
)

const (
	// objectPrefix begins the keys of the API server.
	objectPrefix = "/registry/"
	// settleTime lets controllers notice a restoration. Until then, they may create objects for deleted owners.
	settleTime = time.Second
	timeLimit  = time.Minute
)

// objects maps the keys of etcd to their values.
type objects map[string][]byte

// Ensure writes the objects in etcd to a file, unless the file exists.
func Ensure(ctx context.Context, etcdPort int, path string) error {
	if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return withEtcd(ctx, etcdPort, func(ctx context.Context, etcd clientv3.KV) error {
		live, err := read(ctx, etcd)
		if err != nil {
			return err
		}
		text, err := json.Marshal(live)
		if err != nil {
			return err
		}
		return os.WriteFile(path, text, 0o600)
	})
}

// Restore gives etcd the objects in the file, and deletes all others.
func Restore(ctx context.Context, etcdPort int, path string) error {
	text, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	var saved objects
	if err := json.Unmarshal(text, &saved); err != nil {
		return fmt.Errorf("parse %s: %w", path, err)
	}
	return withEtcd(ctx, etcdPort, func(ctx context.Context, etcd clientv3.KV) error {
		if err := saved.restore(ctx, etcd); err != nil {
			return err
		}
		time.Sleep(settleTime)
		_, err := saved.deleteOthers(ctx, etcd)
		return err
	})
}

func (saved objects) restore(ctx context.Context, etcd clientv3.KV) error {
	live, err := saved.deleteOthers(ctx, etcd)
	if err != nil {
		return err
	}
	for key, value := range saved {
		if string(live[key]) == string(value) {
			continue
		}
		if _, err := etcd.Put(ctx, key, string(value)); err != nil {
			return fmt.Errorf("restore %s: %w", key, err)
		}
	}
	return nil
}

// deleteOthers returns the objects that etcd had before.
func (saved objects) deleteOthers(ctx context.Context, etcd clientv3.KV) (objects, error) {
	live, err := read(ctx, etcd)
	if err != nil {
		return nil, err
	}
	// The API server creates nothing in a missing Namespace, so those go first.
	var namespaces, others []string
	for key := range live {
		if strings.HasPrefix(key, objectPrefix+"namespaces/") {
			namespaces = append(namespaces, key)
		} else {
			others = append(others, key)
		}
	}
	for _, key := range append(namespaces, others...) {
		if _, isSaved := saved[key]; isSaved {
			continue
		}
		if _, err := etcd.Delete(ctx, key); err != nil {
			return nil, fmt.Errorf("delete %s: %w", key, err)
		}
	}
	return live, nil
}

func read(ctx context.Context, etcd clientv3.KV) (objects, error) {
	answer, err := etcd.Get(ctx, objectPrefix, clientv3.WithPrefix())
	if err != nil {
		return nil, fmt.Errorf("read etcd: %w", err)
	}
	live := objects{}
	for _, pair := range answer.Kvs {
		live[string(pair.Key)] = pair.Value
	}
	return live, nil
}

func withEtcd(ctx context.Context, port int, use func(context.Context, clientv3.KV) error) error {
	ctx, cancel := context.WithTimeout(ctx, timeLimit)
	defer cancel()
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{fmt.Sprintf("127.0.0.1:%d", port)}})
	if err != nil {
		return fmt.Errorf("connect to etcd: %w", err)
	}
	return errors.Join(use(ctx, client), client.Close())
}
