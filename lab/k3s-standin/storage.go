package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	listers "k8s.io/client-go/listers/core/v1"
)

const (
	localProvisioner = "rancher.io/local-path"
	provisionedBy    = "pv.kubernetes.io/provisioned-by"
	volumeNode       = "local.path.provisioner/selected-node"
	selectedNode     = "volume.kubernetes.io/selected-node"
)

// disks makes and removes folders on the nodes that it serves.
type disks interface {
	serves(node string) bool
	create(ctx context.Context, node, folder string) error
	remove(ctx context.Context, node, folder string) error
}

// ownDisk serves the node that this process runs on.
type ownDisk struct{ node string }

func (d ownDisk) serves(node string) bool { return node == d.node }

func (ownDisk) create(_ context.Context, _, folder string) error {
	// Any user of a pod may write there, as with k3s's provisioner.
	return errors.Join(os.MkdirAll(folder, 0o755), os.Chmod(folder, 0o777))
}

func (ownDisk) remove(_ context.Context, _, folder string) error { return os.RemoveAll(folder) }

// localVolumes answers a claim with a folder on the node that the scheduler has chosen. Names,
// type and reclaim policy of the volume follow local-path-provisioner's provisioner.go.
type localVolumes struct {
	client  kubernetes.Interface
	disks   disks
	folder  string
	claims  listers.PersistentVolumeClaimLister
	nodes   listers.NodeLister
	volumes listers.PersistentVolumeLister
}

func newLocalVolumes(
	client kubernetes.Interface, factory informers.SharedInformerFactory, folder string, disks disks,
) localVolumes {
	core := factory.Core().V1()
	return localVolumes{
		client: client, disks: disks, folder: folder, nodes: core.Nodes().Lister(),
		claims: core.PersistentVolumeClaims().Lister(), volumes: core.PersistentVolumes().Lister(),
	}
}

func (l localVolumes) reconcile(ctx context.Context) {
	claims, err := l.claims.List(labels.Everything())
	if err != nil {
		return
	}
	for _, claim := range claims {
		if claim.Status.Phase != corev1.ClaimPending || claim.Spec.VolumeName != "" ||
			claim.Annotations["volume.kubernetes.io/storage-provisioner"] != localProvisioner ||
			!l.disks.serves(claim.Annotations[selectedNode]) {
			continue
		}
		if err := l.provide(ctx, claim); err != nil && !apierrors.IsAlreadyExists(err) {
			logf("error", "volume for claim %s/%s: %v", claim.Namespace, claim.Name, err)
		}
	}
	volumes, err := l.volumes.List(labels.Everything())
	if err != nil {
		return
	}
	for _, volume := range volumes {
		if volume.Status.Phase != corev1.VolumeReleased || folderOf(volume) == "" ||
			volume.Annotations[provisionedBy] != localProvisioner ||
			volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete {
			continue
		}
		if err := l.release(ctx, volume); err != nil && !apierrors.IsNotFound(err) {
			logf("error", "deleting volume %s: %v", volume.Name, err)
		}
	}
}

// release deletes a volume with its folder, or without it if the node has left the cluster.
func (l localVolumes) release(ctx context.Context, volume *corev1.PersistentVolume) error {
	node := volume.Annotations[volumeNode]
	if _, err := l.nodes.Get(node); !apierrors.IsNotFound(err) {
		if !l.disks.serves(node) {
			return nil
		}
		if err := l.disks.remove(ctx, node, folderOf(volume)); err != nil {
			return err
		}
	}
	return l.client.CoreV1().PersistentVolumes().Delete(ctx, volume.Name, metav1.DeleteOptions{})
}

func (l localVolumes) provide(ctx context.Context, claim *corev1.PersistentVolumeClaim) error {
	class, err := l.client.StorageV1().StorageClasses().Get(ctx, *claim.Spec.StorageClassName, metav1.GetOptions{})
	if err != nil {
		return err
	}
	volume := localVolume(claim, class)
	folder := filepath.Join(l.folder, volume.Name+"_"+claim.Namespace+"_"+claim.Name)
	if volume.Spec.PersistentVolumeSource, err = sourceOf(claim, class, folder); err != nil {
		return err
	}
	if err := l.disks.create(ctx, claim.Annotations[selectedNode], folder); err != nil {
		return err
	}
	_, err = l.client.CoreV1().PersistentVolumes().Create(ctx, volume, metav1.CreateOptions{})
	return err
}

// sourceOf makes a hostPath volume, to which kubelet applies no fsGroup, unless class or claim say otherwise.
func sourceOf(
	claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass, folder string,
) (source corev1.PersistentVolumeSource, err error) {
	kind := cmp.Or(claim.Annotations["volumeType"], class.Annotations["defaultVolumeType"], "hostPath")
	switch strings.ToLower(kind) {
	case "local":
		source.Local = &corev1.LocalVolumeSource{Path: folder}
	case "hostpath":
		made := corev1.HostPathDirectoryOrCreate
		source.HostPath = &corev1.HostPathVolumeSource{Path: folder, Type: &made}
	default:
		err = fmt.Errorf("%q is not a recognised volume type", kind)
	}
	return source, err
}

func folderOf(volume *corev1.PersistentVolume) string {
	switch {
	case volume.Spec.Local != nil:
		return volume.Spec.Local.Path
	case volume.Spec.HostPath != nil:
		return volume.Spec.HostPath.Path
	}
	return ""
}

func localVolume(claim *corev1.PersistentVolumeClaim, class *storagev1.StorageClass) *corev1.PersistentVolume {
	name := "pvc-" + string(claim.UID)
	host := corev1.NodeSelectorRequirement{
		Key: "kubernetes.io/hostname", Operator: corev1.NodeSelectorOpIn,
		Values: []string{claim.Annotations[selectedNode]},
	}
	return &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{
			Name: name, Annotations: map[string]string{
				provisionedBy: localProvisioner, volumeNode: claim.Annotations[selectedNode],
			},
		},
		Spec: corev1.PersistentVolumeSpec{
			AccessModes: claim.Spec.AccessModes,
			Capacity:    claim.Spec.Resources.Requests,
			ClaimRef: &corev1.ObjectReference{
				APIVersion: "v1", Kind: "PersistentVolumeClaim", Name: claim.Name,
				Namespace: claim.Namespace, UID: claim.UID,
			},
			PersistentVolumeReclaimPolicy: *class.ReclaimPolicy,
			StorageClassName:              class.Name,
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{
					{MatchExpressions: []corev1.NodeSelectorRequirement{host}},
				},
			}},
		},
	}
}
