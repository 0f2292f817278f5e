package main

import (
	"context"
	"slices"
	"time"

	"go.etcd.io/etcd/api/v3/etcdserverpb"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes"
)

const voterCondition = "EtcdIsVoter"

// The reasons of the condition. Only the first one makes it true.
const (
	isVoter     = "MemberNotLearner"
	isLearner   = "MemberIsLearner"
	isUnhealthy = "Unhealthy"
	isNoMember  = "NotAMember"
)

func voteOf(learner bool) string {
	if learner {
		return isLearner
	}
	return isVoter
}

// reportVotes writes the condition of every server's node, while this server leads etcd.
func (d *datastore) reportVotes(ctx context.Context, client kubernetes.Interface) {
	for tick(ctx, learnerInterval) {
		if d.running.Server.Leader() != d.running.Server.MemberID() {
			continue
		}
		members, err := d.members(ctx)
		if err != nil {
			continue
		}
		servers := metav1.ListOptions{LabelSelector: "node-role.kubernetes.io/etcd=true"}
		nodes, err := client.CoreV1().Nodes().List(ctx, servers)
		if err != nil {
			continue
		}
		reasons := d.checkMembers(ctx, members)
		for _, node := range nodes.Items {
			reason, isMember := reasons[node.Annotations[memberNameKey]]
			if !isMember {
				reason = isNoMember
			}
			if err := setVote(ctx, client, &node, reason); err != nil {
				logf("error", "Unable to set etcd status condition %s: %v", node.Name, err)
			}
		}
	}
}

// checkMembers gives each member's reason by its name. As in k3s, all checks share one deadline, so
// a member that does not answer makes the members after it look unhealthy too.
func (d *datastore) checkMembers(ctx context.Context, members []*etcdserverpb.Member) map[string]string {
	ctx, cancel := context.WithTimeout(ctx, 15*time.Second)
	defer cancel()
	reasons := map[string]string{}
	for _, member := range members {
		reasons[member.Name] = isUnhealthy
		if len(member.ClientURLs) == 0 {
			continue
		}
		if status, err := d.client.Status(ctx, member.ClientURLs[0]); err == nil && len(status.Errors) == 0 {
			reasons[member.Name] = voteOf(member.IsLearner)
		}
	}
	return reasons
}

func setVote(ctx context.Context, client kubernetes.Interface, node *corev1.Node, reason string) error {
	at := slices.IndexFunc(node.Status.Conditions, func(old corev1.NodeCondition) bool {
		return old.Type == voterCondition
	})
	if at >= 0 {
		if node.Status.Conditions[at].Reason == reason {
			return nil
		}
		node.Status.Conditions = slices.Delete(node.Status.Conditions, at, at+1)
	}
	status, now := corev1.ConditionFalse, metav1.Now()
	if reason == isVoter {
		status = corev1.ConditionTrue
	}
	node.Status.Conditions = append(node.Status.Conditions, corev1.NodeCondition{
		Type: voterCondition, Status: status, Reason: reason,
		LastHeartbeatTime: now, LastTransitionTime: now,
	})
	_, err := client.CoreV1().Nodes().UpdateStatus(ctx, node, metav1.UpdateOptions{})
	return err
}
