package main

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes"
)

// The key of Secrets, after k3s's pkg/server/handlers/secrets-encrypt.go and pkg/cli/secretsencrypt.
const (
	firstKeyName  = "aescbckey"
	encryptionKey = "k3s.io/encryption-config-hash"
	// When the bundle last got other keys; k3s keeps that time inside the bundle.
	keysSavedKey = "/keys-saved"
	activeStage  = "reencrypt_active"
	// The client gives up sooner than the server, which goes on without it.
	clientPatience = 90 * time.Second
	reloadPatience = 120 * time.Second
	// "K3s will reencrypt ~5 secrets per second", say its docs.
	secretPause = 200 * time.Millisecond
)

type secretsKey struct {
	Name   string `json:"name"`
	Secret string `json:"secret"`
}

func newSecretsKey(name string) secretsKey {
	return secretsKey{name, base64.StdEncoding.EncodeToString([]byte(randomHex(16)))}
}

// encryptionConfig writes with the first key, and reads with all.
func encryptionConfig(keys ...secretsKey) ([]byte, error) {
	return json.Marshal(map[string]any{
		"kind": "EncryptionConfiguration", "apiVersion": "apiserver.config.k8s.io/v1",
		"resources": []any{map[string]any{
			"resources": []string{"secrets"},
			"providers": []any{
				map[string]any{"aescbc": map[string]any{"keys": keys}},
				map[string]any{"identity": map[string]any{}},
			},
		}},
	})
}

func readKeys(p paths) (keys []secretsKey, hash string, err error) {
	var config struct {
		Resources []struct {
			Providers []struct{ Aescbc struct{ Keys []secretsKey } }
		}
	}
	content, err := os.ReadFile(p.server(encryptionFile))
	if err = errors.Join(err, json.Unmarshal(content, &config)); err != nil {
		return nil, "", err
	}
	return config.Resources[0].Providers[0].Aescbc.Keys, hashOf(content), nil
}

func writeKeys(p paths, keys ...secretsKey) error {
	content, err := encryptionConfig(keys...)
	if err != nil {
		return err
	}
	return writePrivate(p.server(encryptionFile), content)
}

// takeKeys is how a server learns a new key: from the datastore, when it starts.
func takeKeys(p paths, stored []byte, savedAt string) error {
	file := p.server(encryptionFile)
	if own, err := os.ReadFile(file); err == nil && bytes.Equal(own, stored) {
		return nil
	}
	// Without a time, the keys are those that the cluster began with.
	saved, _ := strconv.ParseInt(savedAt, 10, 64)
	if info, err := os.Stat(file); err == nil && info.ModTime().Unix()-saved >= 3 {
		return newerOnDisk(file)
	}
	return writePrivate(file, stored)
}

// noteEncryption tells the other servers of this one's keys. Without a stage, no rotation is under way:
// as in k3s, the note then is that of the last finished one, although a restart may have left a newer key.
func noteEncryption(ctx context.Context, client kubernetes.Interface, p paths, node, stage string) error {
	keys, hash, err := readKeys(p)
	if err != nil {
		return err
	}
	if stage == "" {
		oldest := keys[len(keys)-1]
		content, err := encryptionConfig(oldest)
		if err != nil {
			return err
		}
		stage, hash = "reencrypt_finished", hashOf(content)
		if oldest.Name == firstKeyName {
			stage = "start"
		}
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:"%s-%s"}}}`, encryptionKey, stage, hash)
	_, err = client.CoreV1().Nodes().Patch(ctx, node, types.MergePatchType, patch, metav1.PatchOptions{})
	return err
}

type encryptionState struct {
	Stage, HashError string
	Keys             []string
}

func (s *supervisor) encryptionState(ctx context.Context) (state encryptionState, err error) {
	client := s.client.Load()
	if client == nil {
		return state, errors.New("runtime core not ready")
	}
	keys, _, err := readKeys(s.paths)
	if err != nil {
		return state, err
	}
	for _, key := range keys {
		state.Keys = append(state.Keys, key.Name)
	}
	nodes, err := client.CoreV1().Nodes().List(ctx,
		metav1.ListOptions{LabelSelector: "node-role.kubernetes.io/control-plane=true"})
	if err != nil {
		return state, err
	}
	for _, node := range nodes.Items {
		if first := nodes.Items[0]; node.Annotations[encryptionKey] != first.Annotations[encryptionKey] {
			state.HashError = fmt.Sprintf("hash does not match between %s and %s", first.Name, node.Name)
		}
		if node.Name == s.nodeName {
			state.Stage, _, _ = strings.Cut(node.Annotations[encryptionKey], "-")
		}
	}
	if state.Stage == "" {
		return state, errors.New("missing annotation on node " + s.nodeName)
	}
	return state, nil
}

func (s *supervisor) serveEncryption(w http.ResponseWriter, r *http.Request) {
	state, err := s.encryptionState(r.Context())
	answer(w, state, err)
}

func (s *supervisor) serveKeyRotation(w http.ResponseWriter, r *http.Request) {
	act := s.rotateKeys
	if r.URL.Query().Has("reencrypt") {
		act = s.forceReencryption
	}
	err := act(context.Background())
	if err != nil {
		logf("error", "secret-encrypt error ID 1: %v", err)
		err = errors.New("secret-encrypt error ID 1")
	}
	answer(w, nil, err)
}

// rotateKeys changes this server alone. Until they restart, the other servers cannot read what it
// has encrypted.
func (s *supervisor) rotateKeys(ctx context.Context) error {
	state, err := s.encryptionState(ctx)
	switch {
	case err != nil:
		return err
	case state.HashError != "":
		return errors.New(state.HashError)
	case state.Stage == activeStage:
		return errors.New("incorrect stage: " + state.Stage)
	case len(state.Keys) > 1:
		return errors.New("invalid hash found on node " + s.nodeName)
	}
	client := s.client.Load()
	old, _, err := readKeys(s.paths)
	before, second := keyReloads(ctx, client)
	if err = errors.Join(err, second); err != nil {
		return err
	}
	if err := noteEncryption(ctx, client, s.paths, s.nodeName, activeStage); err != nil {
		return err
	}
	key := newSecretsKey(firstKeyName + "-" + time.Now().Format(time.RFC3339))
	if err := writeKeys(s.paths, append([]secretsKey{key}, old...)...); err != nil {
		return err
	}
	if err := s.saveKeys(ctx); err != nil {
		return err
	}
	for began, reloads := time.Now(), before; reloads == before; time.Sleep(5 * time.Second) {
		if reloads, err = keyReloads(ctx, client); err != nil {
			return err
		}
		if time.Since(began) > reloadPatience {
			return errors.New("apiserver has not reloaded encryption configuration")
		}
	}
	return s.reencrypt(ctx)
}

// forceReencryption answers at once, and tells only the log of a failure.
func (s *supervisor) forceReencryption(ctx context.Context) error {
	client := s.client.Load()
	if client == nil {
		return errors.New("runtime core not ready")
	}
	if err := noteEncryption(ctx, client, s.paths, s.nodeName, activeStage); err != nil {
		return err
	}
	go func() {
		if err := s.reencrypt(ctx); err != nil {
			logf("error", "reencrypting: %v", err)
		}
	}()
	return nil
}

// reencrypt stores every Secret with the newest key, and drops the others.
func (s *supervisor) reencrypt(ctx context.Context) error {
	client := s.client.Load()
	keys, _, err := readKeys(s.paths)
	if err != nil {
		return err
	}
	if err := rewriteSecrets(ctx, client); err != nil {
		return err
	}
	if err := writeKeys(s.paths, keys[0]); err != nil {
		return err
	}
	if err := noteEncryption(ctx, client, s.paths, s.nodeName, ""); err != nil {
		return err
	}
	return s.saveKeys(ctx)
}

func (s *supervisor) saveKeys(ctx context.Context) error {
	shared, err := readBundle(s.paths)
	if err != nil {
		return err
	}
	_, err = s.datastore.client.Put(ctx, keysSavedKey, strconv.FormatInt(time.Now().Unix(), 10))
	return errors.Join(err, s.datastore.replaceBundle(ctx, s.token, s.token, shared))
}

var reloadsMetric = regexp.MustCompile(
	`(?m)^apiserver_encryption_config_controller_automatic_reloads_total\{.*"success".*$`)

// keyReloads changes whenever the API server has read its keys again; it looks once a minute.
func keyReloads(ctx context.Context, client kubernetes.Interface) (string, error) {
	metrics, err := client.Discovery().RESTClient().Get().AbsPath("/metrics").DoRaw(ctx)
	return string(reloadsMetric.Find(metrics)), err
}

func rewriteSecrets(ctx context.Context, client kubernetes.Interface) error {
	all, err := client.CoreV1().Secrets(metav1.NamespaceAll).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for _, secret := range all.Items {
		_, err := client.CoreV1().Secrets(secret.Namespace).Update(ctx, &secret, metav1.UpdateOptions{})
		if err != nil && !apierrors.IsConflict(err) {
			return fmt.Errorf("failed to update secret: %w", err)
		}
		time.Sleep(secretPause)
	}
	return nil
}

func runSecretsEncrypt(arguments []string) error {
	verb, ctx := strings.Join(arguments, " "), context.Background()
	if verb != "status" && verb != "rotate-keys" && verb != "reencrypt --force" {
		return fmt.Errorf("secrets-encrypt: the stand-in has no command %q", verb)
	}
	token, err := os.ReadFile(pathsOf(Config{}).server("token"))
	if err != nil {
		return err
	}
	server, err := newRemote(ctx, ownAPI, strings.TrimSpace(string(token)), "server")
	if err != nil {
		return err
	}
	if verb == "reencrypt --force" {
		if _, err := server.call(ctx, http.MethodPut, "/v1-k3s/encrypt/config?reencrypt", nil); err != nil {
			return fmt.Errorf("see server log for details: %w", err)
		}
		fmt.Println("reencryption started")
		return nil
	}
	if verb == "rotate-keys" {
		server.client.Timeout = clientPatience
		if _, err := server.call(ctx, http.MethodPut, "/v1-k3s/encrypt/config", nil); err != nil {
			return fmt.Errorf("see server log for details: %w", err)
		}
		fmt.Println("keys rotated, reencryption finished")
		return nil
	}
	state := encryptionState{}
	if err := server.decode(ctx, "/v1-k3s/encrypt/status", &state); err != nil {
		return fmt.Errorf("see server log for details: %w", err)
	}
	if state.HashError == "" {
		state.HashError = "All hashes match"
	}
	fmt.Printf("Encryption Status: Enabled\nCurrent Rotation Stage: %s\nServer Encryption Hashes: %s\n\n"+
		"Active  Key Type  Name\n------  --------  ----\n *      AES-CBC   %s\n",
		state.Stage, state.HashError, strings.Join(state.Keys, "\n        AES-CBC   "))
	return nil
}
