package main

// A stand-in for local-path-provisioner, for a real k3s whose images cannot be had. It runs in the
// Deployment of k3s's manifest, and reads that manifest's ConfigMap.

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

const provisionerConfig = "/etc/config"

func runProvisioner() error {
	logf("info", "the lab's stand-in for local-path-provisioner")
	access, err := rest.InClusterConfig()
	if err != nil {
		return err
	}
	client, err := kubernetes.NewForConfig(access)
	if err != nil {
		return err
	}
	var config struct{ NodePathMap []struct{ Paths []string } }
	if err := readProvisionerFile("config.json", &config); err != nil {
		return err
	}
	ctx := context.Background()
	factory := informers.NewSharedInformerFactory(client, 0)
	volumes := newLocalVolumes(client, factory, config.NodePathMap[0].Paths[0], helperPods{client})
	factory.Start(ctx.Done())
	factory.WaitForCacheSync(ctx.Done())
	for tick(ctx, time.Second) {
		volumes.reconcile(ctx)
	}
	return nil
}

func readProvisionerFile(name string, target any) error {
	content, err := os.ReadFile(filepath.Join(provisionerConfig, name))
	return errors.Join(err, yaml.Unmarshal(content, target))
}

// helperPods runs the scripts of the ConfigMap in a pod on the node, as createHelperPod does in
// local-path-provisioner's provisioner.go.
type helperPods struct{ client kubernetes.Interface }

func (helperPods) serves(node string) bool { return node != "" }

func (h helperPods) create(ctx context.Context, node, folder string) error {
	return h.run(ctx, "setup", node, folder)
}

func (h helperPods) remove(ctx context.Context, node, folder string) error {
	return h.run(ctx, "teardown", node, folder)
}

func (h helperPods) run(ctx context.Context, script, node, folder string) error {
	pod := &corev1.Pod{}
	text, err := os.ReadFile(filepath.Join(provisionerConfig, script))
	if err := errors.Join(err, readProvisionerFile("helperPod.yaml", pod)); err != nil {
		return err
	}
	parent := &corev1.HostPathVolumeSource{
		Path: filepath.Dir(folder), Type: new(corev1.HostPathDirectoryOrCreate),
	}
	pod.Name, pod.GenerateName = "", pod.Name+"-"+script+"-"
	pod.Spec.NodeName, pod.Spec.RestartPolicy = node, corev1.RestartPolicyNever
	pod.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{HostPath: parent}}}
	pod.Spec.Tolerations = []corev1.Toleration{{
		Key: corev1.TaintNodeDiskPressure, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule,
	}}
	container := &pod.Spec.Containers[0]
	container.Command = []string{"/bin/sh", "-c", string(text)}
	container.Env = []corev1.EnvVar{{Name: "VOL_DIR", Value: folder}}
	container.VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: parent.Path}}
	pods := h.client.CoreV1().Pods(os.Getenv("POD_NAMESPACE"))
	if pod, err = pods.Create(ctx, pod, metav1.CreateOptions{}); err != nil {
		return err
	}
	defer pods.Delete(ctx, pod.Name, metav1.DeleteOptions{})
	waiting, cancel := context.WithTimeout(ctx, 120*time.Second)
	defer cancel()
	for tick(waiting, time.Second) {
		now, err := pods.Get(waiting, pod.Name, metav1.GetOptions{})
		if err == nil && now.Status.Phase == corev1.PodSucceeded {
			return nil
		}
	}
	return fmt.Errorf("pod %s on %s has not succeeded in 120 seconds", pod.Name, node)
}
