/** The term of a pod affinity for the hosts on which pods with these labels run. */
export const besidePods = (matchLabels: Readonly<Record<string, string>>) => ({
  topologyKey: "kubernetes.io/hostname",
  labelSelector: { matchLabels },
});

/** An affinity or anti-affinity to these pods that the scheduler may ignore. */
export const preferred = (matchLabels: Readonly<Record<string, string>>) => ({
  preferredDuringSchedulingIgnoredDuringExecution: [
    { weight: 100, podAffinityTerm: besidePods(matchLabels) },
  ],
});
