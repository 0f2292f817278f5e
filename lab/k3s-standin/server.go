package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/tools/clientcmd"
)

// settings are what a server is started with.
type settings struct {
	config         Config
	paths          paths
	nodeName       string
	address        string
	token          string
	podRange       string
	serviceRange   string
	encryptSecrets bool
}

func newSettings(config Config) (settings, error) {
	made := settings{
		config: config, paths: pathsOf(config),
		podRange:       config.text("cluster-cidr", defaultPodRange),
		serviceRange:   config.text("service-cidr", defaultServiceRange),
		encryptSecrets: config.flag("secrets-encryption"),
	}
	var err, second, third error
	made.nodeName, err = config.nodeName()
	made.address, second = config.nodeAddress()
	made.token, third = serverToken(config, made.paths)
	return made, errors.Join(err, second, third)
}

// critical are the values that k3s compares between servers.
func (s settings) critical() map[string]string {
	values := map[string]string{
		"ClusterIPRanges": s.podRange, "ServiceIPRanges": s.serviceRange,
		"EncryptSecrets": strconv.FormatBool(s.encryptSecrets),
		"DisableSkips":   strings.Join(s.config.list("disable"), ","),
	}
	for _, key := range []string{
		"flannel-backend", "embedded-registry", "disable-network-policy", "disable-kube-proxy",
		"cluster-dns", "cluster-domain",
	} {
		values[key] = s.config.text(key, "")
	}
	return values
}

func exitOn(component string, err error) {
	logf("fatal", "%s exited: %v", component, err)
	os.Exit(1)
}

// shutDown ends as k3s does when a part of Kubernetes has ended (pkg/signals): without a fatal line.
func shutDown(component string, err error) {
	logf("error", "Shutdown request received: %q", fmt.Sprintf("%s exited: %v", component, err))
	os.Exit(1)
}

func runServer(config Config) error {
	settings, err := newSettings(config)
	if err != nil {
		return err
	}
	if config.flag("cluster-reset") {
		return resetCluster(settings)
	}
	logf("info", "Starting bramble lab stand-in %s (not k3s)", version)
	p := settings.paths
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	if err := errors.Join(forgetReset(p), retireRemoved(p, config.text("server", ""))); err != nil {
		return err
	}
	restarting := initialized(p)
	cluster, err := prepareCluster(ctx, settings)
	if err != nil {
		return fmt.Errorf("starting kubernetes: preparing server: %w", err)
	}
	if err := issueCertificates(settings); err != nil {
		return err
	}
	agentToken, err := config.secret("agent-token")
	if err != nil {
		return err
	}
	super, err := newSupervisor(settings, agentToken, cluster.store)
	if err != nil {
		return err
	}
	if err := super.listen(ctx); err != nil {
		return err
	}
	if err := cluster.store.start(cluster.members, config.flag("etcd-expose-metrics")); err != nil {
		return err
	}
	defer cluster.store.leave()
	onDisk, err := readPasswords(p)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return err
	}
	if restarting {
		err := cluster.store.reconcile(ctx, settings.token, onDisk)
		// A server that joined may not have caught up yet; k3s asks the server that it joined.
		if err != nil && (!errors.Is(err, errNoBundle) || config.text("server", "") == "") {
			return fmt.Errorf("failed to reconcile with local datastore: %w", err)
		}
	}
	if err := writeTokens(p, settings.token, agentToken); err != nil {
		return err
	}
	if !restarting && config.text("server", "") == "" {
		// k3s reads these flags once etcd runs, while it saves its bootstrap data. The flags are faster.
		if err := checkFlags(kubernetesProgram("kube-apiserver", apiserverArguments(settings))); err != nil {
			shutDown("apiserver", err)
		}
	}
	return serveCluster(ctx, settings, super)
}

// serveCluster starts Kubernetes once this server votes, then everything that needs its API. It
// returns when the server is told to stop.
func serveCluster(ctx context.Context, settings settings, super *supervisor) error {
	store := super.datastore
	go store.manageLearners(ctx)
	if err := store.awaitVoter(ctx); err != nil {
		return err
	}
	shared, err := readBundle(settings.paths)
	if err != nil {
		return err
	}
	if err := store.keepBundle(ctx, settings.token, shared); err != nil {
		return err
	}
	socket, err := takeNotifySocket()
	if err != nil {
		return err
	}
	api := kubernetesProgram("kube-apiserver", apiserverArguments(settings))
	if err := errors.Join(supervise(ctx, api), writeAdminKubeconfig(settings)); err != nil {
		return err
	}
	client, err := clientFrom(settings.paths.server("cred", "admin.kubeconfig"))
	if err != nil {
		return err
	}
	if err := awaitAPI(ctx, client); err != nil {
		return err
	}
	super.client.Store(client)
	super.ready.Store(true)
	logf("info", "Kube API server is now running")
	if err := errors.Join(startControllerManager(ctx, settings), startScheduler(ctx, settings)); err != nil {
		return err
	}
	logf("info", "k3s is up and running")
	notifyReady(socket)
	go store.leadDeletions(ctx, client, settings.nodeName)
	go store.reportVotes(ctx, client)
	go applyManifests(ctx, settings)
	go runOwnNode(ctx, settings, client, store)
	<-ctx.Done()
	// The API server first takes itself out of the kubernetes service, for which it needs etcd.
	if api.Process.Signal(syscall.SIGTERM) == nil {
		time.Sleep(time.Second)
	}
	return nil
}

func runOwnNode(
	ctx context.Context, settings settings, client kubernetes.Interface, store *datastore,
) {
	agent, err := newAgent(settings.config, ownAPI, settings.token)
	if err == nil {
		err = agent.register(ctx)
	}
	if err == nil {
		err = agent.start(ctx)
	}
	if err != nil {
		exitOn("agent", err)
	}
	// Before it is Ready, as those who wait for that also look at its vote.
	for {
		err := errors.Join(store.markNode(ctx, client, settings.nodeName),
			noteEncryption(ctx, client, settings.paths, settings.nodeName, ""))
		if err == nil {
			break
		}
		logf("warning", "labelling node %s: %v", settings.nodeName, err)
		if !tick(ctx, time.Second) {
			return
		}
	}
	if err := agent.connect(ctx); err != nil {
		exitOn("agent", err)
	}
}

func newSupervisor(settings settings, agentToken string, store *datastore) (*supervisor, error) {
	signer, err := loadAuthority(settings.paths.tls("client-ca"))
	return &supervisor{
		paths: settings.paths, token: settings.token, agentToken: agentToken,
		config: clusterConfig{Critical: settings.critical()}, datastore: store,
		clientSigner: signer, nodeName: settings.nodeName,
	}, err
}

func clientFrom(kubeconfig string) (*kubernetes.Clientset, error) {
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, err
	}
	config.QPS, config.Burst = 50, 100
	return kubernetes.NewForConfig(config)
}

func awaitAPI(ctx context.Context, client kubernetes.Interface) error {
	for tries := 0; ; tries++ {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(250 * time.Millisecond):
		}
		limited, cancel := context.WithTimeout(ctx, 2*time.Second)
		_, err := client.Discovery().RESTClient().Get().AbsPath("/readyz").DoRaw(limited)
		cancel()
		if err == nil {
			return nil
		}
		if tries%20 == 0 {
			logf("info", "Polling for API server readiness: GET /readyz failed: %v", err)
		}
	}
}

func writeAdminKubeconfig(settings settings) error {
	p := settings.paths
	content, err := kubeconfig(ownAPI, p.tls("server-ca.crt"), p.tls("client-admin"))
	if err != nil {
		return err
	}
	mode, err := strconv.ParseUint(settings.config.text("write-kubeconfig-mode", "0600"), 8, 32)
	if err != nil {
		return fmt.Errorf("write-kubeconfig-mode: %w", err)
	}
	file := settings.config.text("write-kubeconfig", defaultKubeconfig)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return err
	}
	return writeFile(file, content, os.FileMode(mode))
}
