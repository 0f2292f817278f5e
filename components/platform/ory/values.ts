import { services } from "../../../catalogue/services";
import { resources } from "../../shared/resources";

/** Name of the Secret that Hydra's chart reads. */
export const hydraSecret = "hydra-secrets";

const podResources = resources("20m", "64Mi", "256Mi");

const deployment = {
  resources: podResources,
  // The charts give a pod 6 seconds to start, which a Pi often exceeds.
  startupProbe: { failureThreshold: 60 },
  // Both servers send usage statistics to Ory by default.
  extraEnv: [{ name: "SQA_OPT_OUT", value: "true" }],
};

/**
 * Values of Hydra's chart.
 *
 * @param issuer URL at which browsers reach Hydra; every token contains it.
 * @param rotated dates of the last rotations. A change restarts Hydra, which reads its secrets only
 *   at startup.
 * @see https://github.com/ory/k8s/blob/master/helm/charts/hydra/values.yaml
 */
export function hydraValues(issuer: string, rotated?: string) {
  const podMetadata = rotated && { annotations: { "bramble.dev/rotated": rotated } };
  return {
    // The chart's own Secret would get a new system secret on each upgrade.
    secret: { enabled: false, nameOverride: hydraSecret },
    hydra: { automigration: { enabled: true }, config: { urls: { self: { issuer } } } },
    maester: { enabled: false },
    deployment: { ...deployment, ...(podMetadata && { podMetadata }) },
    job: { resources: podResources, automountServiceAccountToken: false },
  };
}

const on = { enabled: true };

/**
 * Values of Oathkeeper's chart.
 *
 * @param hydra whether Hydra is installed and can validate tokens.
 * @see https://github.com/ory/k8s/blob/master/helm/charts/oathkeeper/values.yaml
 */
export function oathkeeperValues(rules: readonly object[], hydra: boolean) {
  const introspection_url = `${services.hydra.environment.HYDRA_ADMIN_URL}/admin/oauth2/introspect`;
  return {
    oathkeeper: {
      accessRules: JSON.stringify(rules),
      config: {
        // Rules match `https` URLs, and only Traefik's headers show that a request used HTTPS.
        serve: { proxy: { trust_forwarded_headers: true } },
        authenticators: {
          noop: on,
          anonymous: on,
          ...(hydra && { oauth2_introspection: { enabled: true, config: { introspection_url } } }),
        },
        authorizers: { allow: on, deny: on },
        mutators: {
          noop: on,
          header: { enabled: true, config: { headers: { "X-User": "{{ print .Subject }}" } } },
        },
      },
    },
    deployment: { ...deployment, automountServiceAccountToken: false },
  };
}
