import type { core } from "@pulumi/kubernetes/types/input";
import type { Input } from "@pulumi/pulumi";
import { checksum } from "../shared/checksum";
import { patched } from "./patch";
import { appMetadata, listed, podLabels, unawaited } from "./renderMetadata";
import type { AppSpec, ClaimSpec, ContainerSpec, Texts } from "./spec";

/** The ports of the container, each once: several ports of the Service may lead to it. */
export function containerPorts({ ports = [] }: Pick<ContainerSpec, "ports">) {
  return ports
    .map(({ name, number, target = number, protocol = "TCP" }) => ({
      name,
      number: target,
      protocol,
    }))
    .filter(
      (port, index, all) =>
        all.findIndex(
          (other) => other.number === port.number && other.protocol === port.protocol,
        ) === index,
    );
}

function healthCheck(spec: ContainerSpec) {
  const { health: { command, path, port: given } = {}, ports = [], scheme } = spec;
  if (command !== undefined) return { exec: { command: [...command] } };
  const port = given ?? ports.find(({ protocol }) => protocol !== "UDP")?.name;
  if (port === undefined) return undefined;
  if (path === undefined) return { tcpSocket: { port } };
  const isSecure = scheme === "https" && (given === undefined || given === ports[0]?.number);
  // Many apps refuse an IP address as the host name. The images' own health checks use `localhost`
  // too.
  const httpHeaders = [{ name: "Host", value: "localhost" }];
  return { httpGet: { path, port, httpHeaders, ...(isSecure && { scheme: "HTTPS" }) } };
}

/**
 * The startup probe allows ten minutes by default: on an SD card, the first start unpacks and
 * migrates data. `pulumi up` reads its own limit from that probe.
 * The liveness probe tolerates storage outages, because a restart would not fix them.
 */
export function probes(spec: ContainerSpec) {
  const check = healthCheck(spec);
  if (check === undefined) return {};
  const { startMinutes = 10 } = spec;
  const failureThreshold = Math.ceil((startMinutes * 60) / 5);
  return {
    startupProbe: { ...check, periodSeconds: 5, timeoutSeconds: 5, failureThreshold },
    livenessProbe: { ...check, periodSeconds: 30, timeoutSeconds: 10, failureThreshold: 5 },
    readinessProbe: { ...check, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 3 },
  };
}

/** Files are mounted one by one: a whole directory would hide those that the image has there. */
function fileVolumes({ files = {} }: ContainerSpec): core.v1.VolumeMount[] {
  return Object.keys(files).map((path) => ({
    name: "files",
    mountPath: path,
    subPath: fileKey(path),
    readOnly: true,
  }));
}

/** Key of a file in the ConfigMap, which allows no slashes. */
export function fileKey(path: string): string {
  return path.slice(1).replaceAll("/", "_");
}

export function renderConfigMap(app: AppSpec) {
  const data = Object.entries(app.files ?? {}).map(([path, text]) => [fileKey(path), text]);
  return {
    apiVersion: "v1" as const,
    kind: "ConfigMap" as const,
    metadata: appMetadata(app),
    data: { ...(Object.fromEntries(data) as Record<string, string>), ...app.fileData },
  } satisfies core.v1.ConfigMap;
}

/**
 * Capabilities of images that start as root, change the owner of their data, switch to another user
 * and later send signals to the app. The `baseline` level allows all of them.
 *
 * @see https://github.com/just-containers/s6-overlay
 */
export const rootCapabilities = ["CHOWN", "DAC_OVERRIDE", "FOWNER", "KILL", "SETGID", "SETUID"];

function container(spec: ContainerSpec, more?: Omit<core.v1.Container, "name">): core.v1.Container {
  const { name, image, command, args, environment = {}, environmentFrom } = spec;
  const { volumes = [] } = spec;
  return {
    name,
    image,
    imagePullPolicy: "IfNotPresent",
    command: command && [...command],
    args: args && listed(args),
    envFrom:
      environmentFrom === undefined ? undefined : [{ configMapRef: { name: environmentFrom } }],
    env: listed(
      Object.entries(environment).map(([variable, value]) => {
        if (typeof value === "string" || !("key" in value)) return { name: variable, value };
        const { secret, key, optional } = value;
        return { name: variable, valueFrom: { secretKeyRef: { name: secret, key, optional } } };
      }),
    ),
    ports: listed(
      containerPorts(spec).map(({ name: portName, number, protocol }) => ({
        name: portName,
        containerPort: number,
        protocol,
      })),
    ),
    resources: { requests: { ...spec.requests }, limits: { ...spec.limits } },
    // `pulumi up` and `kubectl describe` show the last log lines of a container that failed.
    terminationMessagePolicy: "FallbackToLogsOnError",
    ...more,
    securityContext: {
      allowPrivilegeEscalation: false,
      capabilities: { drop: ["ALL"], add: spec.user === "root" ? rootCapabilities : undefined },
      ...spec.security,
    },
    volumeMounts: listed([
      ...volumes.flatMap(({ volume, mount }) => (mount ? [{ name: volume.name, ...mount }] : [])),
      ...fileVolumes(spec),
    ]),
  };
}

/** A container without probes, for one that exits when its work is done. */
export function renderTask(spec: ContainerSpec): core.v1.Container {
  return container(spec);
}

/** A container with probes, for one that keeps running. */
export function renderServer(spec: ContainerSpec): core.v1.Container {
  return container(spec, probes(spec));
}

/** The pod template. `secretChecksum` restarts the app when a secret changes. */
export function template(
  app: AppSpec,
  secretChecksum: Input<string> | undefined,
  pod: core.v1.PodSpec,
) {
  const { owner = app.name, user, group, files = {}, volumes = [] } = app;
  const userId = typeof user === "number" ? user : undefined;
  const config = { ...app.config, ...files, ...app.fileData };
  // Containers may share a volume, and one may mount several of its folders.
  const sources = [...new Map(volumes.map(({ volume }) => [volume.name, volume])).values()];
  return {
    metadata: {
      labels: { ...podLabels(app), ...app.podLabels },
      annotations: {
        ...(Object.keys(config).length > 0 && {
          "checksum/config": app.configChecksum ?? checksum(config),
        }),
        ...(secretChecksum !== undefined && { "checksum/secrets": secretChecksum }),
      },
    },
    spec: patched(app, {
      serviceAccountName: owner,
      automountServiceAccountToken: false,
      imagePullSecrets: app.pullSecret === undefined ? undefined : [{ name: app.pullSecret }],
      // `<SERVICE>_PORT=tcp://…` variables conflict with settings that apps read.
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 60,
      securityContext: {
        ...(app.runsAsContainers !== true && {
          runAsNonRoot: user === "root" || user === 0 ? undefined : true,
          runAsUser: userId,
          runAsGroup: userId === undefined ? undefined : (group ?? userId),
        }),
        sysctls: listed(app.sysctls ?? []),
        fsGroup: app.fsGroup ?? group ?? userId ?? 1000,
        // Changing the owner of terabytes of files on every start would delay the pod for hours.
        fsGroupChangePolicy: "OnRootMismatch",
        seccompProfile: { type: "RuntimeDefault" },
      },
      ...app.pod,
      ...pod,
      initContainers: listed([...(app.gates ?? []), ...(app.pod?.initContainers ?? [])]),
      volumes: listed([
        ...sources,
        ...(Object.keys(files).length > 0 ? [{ name: "files", configMap: { name: owner } }] : []),
      ]),
    }),
  } satisfies core.v1.PodTemplateSpec;
}

/** ServiceAccount without a token, because no app uses the Kubernetes API. */
export function renderServiceAccount(app: AppSpec) {
  return {
    apiVersion: "v1" as const,
    kind: "ServiceAccount" as const,
    metadata: appMetadata(app),
    automountServiceAccountToken: false,
  } satisfies core.v1.ServiceAccount;
}

/**
 * A claim. With `WaitForFirstConsumer`, it stays pending until a pod uses it, so Pulumi does not
 * wait for it. If it does not bind, the apps that wait for it show that.
 */
export function renderClaim(
  metadata: { readonly name: string; readonly annotations: Texts },
  { name, storageClass, size, accessMode, movesWith, isNotBackedUp }: ClaimSpec,
) {
  return {
    apiVersion: "v1" as const,
    kind: "PersistentVolumeClaim" as const,
    metadata: {
      ...metadata,
      name,
      annotations: {
        ...metadata.annotations,
        ...unawaited,
        ...(movesWith !== undefined && { "bramble.dev/moves-with": movesWith }),
        ...(isNotBackedUp && { "bramble.dev/backup": "false" }),
      },
    },
    spec: {
      accessModes: [accessMode],
      storageClassName: storageClass,
      resources: { requests: { storage: size } },
    },
  } satisfies core.v1.PersistentVolumeClaim;
}
