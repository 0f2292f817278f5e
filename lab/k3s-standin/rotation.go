package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	clientv3 "go.etcd.io/etcd/client/v3"
)

// k3s keeps cred/passwd and its time inside the bundle; the stand-in keeps them beside it.
const passwordsKey = "/passwords"

type passwords struct {
	Digest  string
	Written int64
}

func readPasswords(p paths) (passwords, error) {
	content, err := os.ReadFile(p.server("cred", "passwd"))
	if err != nil {
		return passwords{}, err
	}
	info, err := os.Stat(p.server("cred", "passwd"))
	if err != nil {
		return passwords{}, err
	}
	return passwords{Digest: hashOf(content), Written: info.ModTime().Unix()}, nil
}

func (d *datastore) savePasswords(ctx context.Context) error {
	found, err := readPasswords(d.paths)
	if err != nil {
		return err
	}
	content, err := json.Marshal(found)
	if err == nil {
		_, err = d.client.Put(ctx, passwordsKey, string(content))
	}
	return err
}

// reconcile refuses what k3s refuses at a restart, from this member's own copy and so without
// quorum (pkg/cluster/bootstrap.go): no bundle, another token, and passwords or keys that are newer on disk.
func (d *datastore) reconcile(ctx context.Context, token string, onDisk passwords) error {
	err := d.compare(ctx, token, onDisk)
	// etcd may still be replaying its log.
	for tries := 0; err != nil && tries < 10 && tick(ctx, 100*time.Millisecond); tries++ {
		err = d.compare(ctx, token, onDisk)
	}
	return err
}

func (d *datastore) compare(ctx context.Context, token string, onDisk passwords) error {
	values := map[string][]byte{}
	for _, prefix := range []string{"/bootstrap/", passwordsKey, keysSavedKey} {
		found, err := d.running.Server.Range(ctx, &etcdserverpb.RangeRequest{
			Key: []byte(prefix), RangeEnd: []byte(clientv3.GetPrefixRangeEnd(prefix)),
			Serializable: true,
		})
		if err == nil && len(found.Kvs) == 0 && prefix == "/bootstrap/" {
			return errNoBundle
		}
		if err != nil || len(found.Kvs) == 0 && prefix == passwordsKey {
			return err
		}
		for _, pair := range found.Kvs {
			values[string(pair.Key)] = pair.Value
		}
		if values[bootstrapKey(token)] == nil {
			return errWrongToken
		}
	}
	var stored passwords
	if err := json.Unmarshal(values[passwordsKey], &stored); err != nil {
		return err
	}
	if onDisk.Digest != stored.Digest && onDisk.Written-stored.Written >= 3 {
		return newerOnDisk(d.paths.server("cred", "passwd"))
	}
	shared, err := openBundle(token, string(values[bootstrapKey(token)]))
	if err != nil {
		return err
	}
	return takeKeys(d.paths, shared[encryptionFile], string(values[keysSavedKey]))
}

func newerOnDisk(file string) error {
	return fmt.Errorf("%s newer than datastore and could cause a cluster outage. Remove the "+
		"file(s) from disk and restart to be recreated from datastore", file)
}

var serverPassword = regexp.MustCompile(`(?m)^[^,\n]*,server,`)

// rotateToken takes k3s's steps in their order (pkg/server/handlers/token.go): the passwords on
// disk, the bundle, the passwords in the datastore. Servers take the token with their next start.
func (s *supervisor) rotateToken(w http.ResponseWriter, r *http.Request) {
	var wanted struct{ NewToken string }
	file := s.paths.server("cred", "passwd")
	shared, err := readBundle(s.paths)
	rows, second := os.ReadFile(file)
	if err = errors.Join(err, second, json.NewDecoder(r.Body).Decode(&wanted)); err == nil {
		err = writePrivate(file,
			serverPassword.ReplaceAllLiteral(rows, []byte(wanted.NewToken+",server,")))
	}
	if err == nil {
		err = s.datastore.replaceBundle(r.Context(), s.token, wanted.NewToken, shared)
	}
	if err == nil {
		err = s.datastore.savePasswords(r.Context())
	}
	answer(w, nil, err)
}
