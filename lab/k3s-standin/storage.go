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
	"k8s.io/client-go/kubernetes"
	listers "k8s.io/client-go/listers/core/v1"
)

const (
	localProvisioner = "rancher.io/local-path"
	provisionedBy    = "pv.kubernetes.io/provisioned-by"
	volumeNode       = "local.path.provisioner/selected-node"
	selectedNode     = "volume.kubernetes.io/selected-node"
)

// localVolumes answers claims that the scheduler sent to this node with a folder on its disk. Names,
// type and reclaim policy of the volume follow local-path-provisioner's provisioner.go.
type localVolumes struct {
	client  kubernetes.Interface
	node    string
	folder  string
	claims  listers.PersistentVolumeClaimLister
	nodes   listers.NodeLister
	volumes listers.PersistentVolumeLister
}

func (l localVolumes) reconcile(ctx context.Context) {
	claims, err := l.claims.List(labels.Everything())
	if err != nil {
		return
	}
	for _, claim := range claims {
		if claim.Status.Phase != corev1.ClaimPending || claim.Spec.VolumeName != "" ||
			claim.Annotations["volume.kubernetes.io/storage-provisioner"] != localProvisioner ||
			claim.Annotations[selectedNode] != l.node {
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
		var removal error
		if node := volume.Annotations[volumeNode]; node == l.node {
			removal = os.RemoveAll(folderOf(volume))
		} else if _, err := l.nodes.Get(node); !apierrors.IsNotFound(err) {
			continue
		}
		err := errors.Join(removal,
			l.client.CoreV1().PersistentVolumes().Delete(ctx, volume.Name, metav1.DeleteOptions{}))
		if err != nil && !apierrors.IsNotFound(err) {
			logf("error", "deleting volume %s: %v", volume.Name, err)
		}
	}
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
	if err := os.MkdirAll(folder, 0o755); err != nil {
		return err
	}
	// Any user of a pod may write there, as with k3s's provisioner.
	if err := os.Chmod(folder, 0o777); err != nil {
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
