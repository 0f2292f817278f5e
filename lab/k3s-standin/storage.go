package main

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	corev1 "k8s.io/api/core/v1"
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

// localVolumes answers claims of class local-path that the scheduler sent to this node with a
// folder on its disk. Names and the type of the volume are those of k3s's provisioner.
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
		if volume.Status.Phase != corev1.VolumeReleased || volume.Spec.Local == nil ||
			volume.Annotations[provisionedBy] != localProvisioner ||
			volume.Spec.PersistentVolumeReclaimPolicy != corev1.PersistentVolumeReclaimDelete {
			continue
		}
		var removal error
		if node := volume.Annotations[volumeNode]; node == l.node {
			removal = os.RemoveAll(volume.Spec.Local.Path)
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
	volume := localVolume(claim)
	volume.Spec.Local.Path = filepath.Join(l.folder, volume.Name+"_"+claim.Namespace+"_"+claim.Name)
	if err := os.MkdirAll(volume.Spec.Local.Path, 0o755); err != nil {
		return err
	}
	// Any user of a pod may write there, as with k3s's provisioner.
	if err := os.Chmod(volume.Spec.Local.Path, 0o777); err != nil {
		return err
	}
	_, err := l.client.CoreV1().PersistentVolumes().Create(ctx, volume, metav1.CreateOptions{})
	return err
}

func localVolume(claim *corev1.PersistentVolumeClaim) *corev1.PersistentVolume {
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
			PersistentVolumeReclaimPolicy: corev1.PersistentVolumeReclaimDelete,
			PersistentVolumeSource: corev1.PersistentVolumeSource{
				Local: &corev1.LocalVolumeSource{},
			},
			StorageClassName: *claim.Spec.StorageClassName,
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{
				NodeSelectorTerms: []corev1.NodeSelectorTerm{
					{MatchExpressions: []corev1.NodeSelectorRequirement{host}},
				},
			}},
		},
	}
}
