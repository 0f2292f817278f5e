import {
  containersIn,
  isSet,
  isWritten,
  limits,
  mayBeRoot,
  type Right,
  rightsOf,
  textsAt,
  valuesAt,
} from "../../components/namespace/rights";
import { withoutLink } from "../../config/hostFolders";
import type { Plan } from "./plan";
import { appsNamespace } from "../../catalogue/network";

/** What an app may do that others may not. */
export interface AppRight {
  readonly app: string;
  /** Completes a sentence that begins with the app's name. */
  readonly right: string;
}

const textAt = (from: unknown, path: string): string => textsAt(from, path)[0] ?? "";

const ofHost: Partial<Record<Right["name"], string>> = {
  hostNetwork: "uses the network of its host, where no network policy applies",
  hostPID: "sees all processes of its host",
  hostIPC: "shares the IPC namespace of its host",
};

function volumeRights(pod: unknown, volume: unknown): string[] {
  const access = isWritten(pod, volume) ? "reads and writes" : "reads";
  return [
    ...textsAt(volume, "hostPath.path").map((path) =>
      path.startsWith("/dev/")
        ? `uses the device ${path} of its host`
        : `${access} ${withoutLink(path)} of its host`,
    ),
    ...textsAt(volume, "nfs.server").map(
      (server) => `${access} the NFS folder ${server}:${textAt(volume, "nfs.path")}`,
    ),
  ];
}

function privilegedRight(pod: unknown, container: unknown): string {
  const [program, flag, ...settings] = textsAt(container, "command");
  if (program === "sysctl" && flag === "-w") {
    return `sets ${settings.join(", ")} as a privileged container`;
  }
  const hasDevice = valuesAt(pod, "volumes").some(
    (volume) =>
      textAt(volume, "hostPath.path").startsWith("/dev/") &&
      isSet(container, "volumeMounts.name", textAt(volume, "name")),
  );
  return `is privileged${hasDevice ? ", as a device requires" : ""}: it can do all that root can on its host`;
}

/** Describes a right that Pod Security limits. {@link podRights} describes volumes and sysctls. */
function limitedRights(pod: unknown, { name, value, container }: Right): string[] {
  switch (name) {
    case "hostPath":
    case "writableHostPath":
    case "sysctl":
      return [];
    case "privileged":
      return containersIn(pod)
        .filter((one) => isSet(one, "name", container))
        .map((one) => privilegedRight(pod, one));
    case "capability":
      return [`has the capability ${value}`];
    case "hostPort":
      return [`takes port ${value} of its host`];
    case "probeHost":
      return [`has its host connect to ${value}`];
    default:
      return [ofHost[name] ?? `has the ${name} ${value}`];
  }
}

/**
 * Describes the rights of a user's container that Pod Security's `baseline` allows. For a container
 * that may run as root, its capabilities are not listed: root has all of them.
 */
function baselineRights(pod: unknown, container: unknown): string[] {
  // Skip the init containers that Bramble adds.
  if (/^(await-data-\d+|write-files|sysctls)$/.test(textAt(container, "name"))) return [];
  if (mayBeRoot(pod, container)) return ["may run as root"];
  return textsAt(container, "securityContext.capabilities.add")
    .filter((name) => limits.capability.allowed.includes(name))
    .map((name) => `has the capability ${name}`);
}

function podRights(app: string, pod: unknown, isOwn: boolean): string[] {
  const of = (container: string | undefined) => (words: string) =>
    container === undefined || container === app ? words : `its container ${container} ${words}`;
  return [
    ...rightsOf(pod).flatMap((right) => limitedRights(pod, right).map(of(right.container))),
    ...(isOwn ? containersIn(pod) : []).flatMap((one) =>
      baselineRights(pod, one).map(of(textAt(one, "name"))),
    ),
    ...valuesAt(pod, "volumes").flatMap((volume) => volumeRights(pod, volume)),
    ...valuesAt(pod, "securityContext.sysctls").map(
      (one) => `sets ${textAt(one, "name")}=${textAt(one, "value")}`,
    ),
  ];
}

/** The rights of all apps in a plan. An app's other pods have those of its Deployment or CronJob. */
export function rightsIn({ resources }: Plan): AppRight[] {
  return resources
    .filter(({ urn }) =>
      /(?<!:App\$)bramble:workload:App\$kubernetes:[^$]*:(Deployment|CronJob)::/.test(urn),
    )
    .flatMap(({ name: app, inputs }) => {
      const [pod] = ["spec", "spec.jobTemplate.spec"].flatMap((path) =>
        valuesAt(inputs, `${path}.template.spec`),
      );
      const isOwn = isSet(inputs, "metadata.namespace", appsNamespace);
      return [...new Set(podRights(app, pod, isOwn))].map((right) => ({ app, right }));
    });
}

export const rightLine = ({ app, right }: AppRight): string => `${app}: ${right}`;

/** The rights that the apps do not have in the plan before. */
export function newRights(before: Plan, after: Plan): AppRight[] {
  const old = new Set(rightsIn(before).map(rightLine));
  return rightsIn(after).filter((one) => !old.has(rightLine(one)));
}
