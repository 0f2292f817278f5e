import type { core } from "@pulumi/kubernetes/types/input";
import { imageReference, images } from "../../catalogue/images";
import type { AppSpec } from "../app/spec";
import type { awaitVariable } from "../cluster/rollout/pods";
import { leastPrivilege } from "../shared/podSecurity";
import {
  gateAnnotation as messageAnnotation,
  gateVariable as tagVariable,
} from "./restorer/objects.ts";
import type { BackedUpVolume } from "./settings";

/**
 * Exits when the volume has files and no restore is under way, or when the restorer reports that
 * the volume is new. The restorer's message (`$word`) counts only if it has changed since the
 * script started, because a pod can outlive its volume. A folder whose mode keeps the script out
 * counts as having files: a new folder is readable by everyone.
 *
 * A change of this text restarts every app that has a volume.
 */
const scriptWith = (hasNoRestore: string, isOpen: string) => `trap 'exit 1' TERM
volume=$1 word=$2 shown=-
shift 2
before=\`cat "$word"\`
for name in lost+found $IGNORED; do set -- "$@" ! -name "$name"; done
while :; do
  said=\`cat "$word"\`
  found=\`find "$volume" -mindepth 1 -maxdepth 1 "$@" | head -n 1\`
  if ${hasNoRestore}; then
    [ -z "$found" ] && ${isOpen} || exit 0
    case $said in "$before") ;; "new "*) exit 0 ;; esac
  fi
  [ "$said" = "$shown" ] || echo "$${tagVariable} waits for its data. $said"
  shown=$said
  sleep 1
done`;

const seesNoRestore = '[ ! -e "$volume/.restoring" ]';

export const awaitScript = scriptWith(seesNoRestore, '[ -r "$volume" ]');

/**
 * BusyBox's `-r` goes by the folder's mode, while a server may map users or have access lists. A
 * server also answers with errors, as when it starts, and those say nothing about the files.
 */
export const networkAwaitScript = `says() { ls "$1" 2>&1 >/dev/null | grep -q "$2"; }
is_closed() { says "$volume" 'Permission denied' && [ ! -r "$volume" ] && [ -d "$volume" ]; }
${scriptWith(`says "$volume/.restoring" 'No such file' || { ${seesNoRestore} && is_closed; }`, "! is_closed")}`;

/**
 * Renders the init container that keeps an app from starting without its data, and the downward API
 * volume through which it reads the restorer's annotation. The container has no key to the backups,
 * and cannot reach them.
 *
 * @param source the name of the volume in the app's pod.
 * @param user a user who can read the volume.
 */
export function renderAwaitContainer(
  { tag, folder, users, isOnNetwork = users !== undefined, ignored = [] }: BackedUpVolume,
  source: string,
  user: number,
) {
  const name = `await-${source}`;
  const script = isOnNetwork ? networkAwaitScript : awaitScript;
  const fieldPath = `metadata.annotations['${messageAnnotation(name)}']`;
  return {
    volume: {
      name,
      downwardAPI: { items: [{ path: "word", fieldRef: { apiVersion: "v1", fieldPath } }] },
    } satisfies core.v1.Volume,
    container: {
      name,
      image: imageReference(images.busybox),
      imagePullPolicy: "IfNotPresent",
      command: ["sh", "-c", script, name, "/volume", "/restorer/word"],
      env: [
        // The restorer imports nothing outside its folder, so it repeats this constant. `satisfies`
        // keeps the two equal.
        { name: tagVariable satisfies typeof awaitVariable, value: tag },
        ...(ignored.length > 0 ? [{ name: "IGNORED", value: ignored.join(" ") }] : []),
      ],
      resources: { requests: { cpu: "10m", memory: "8Mi" }, limits: { memory: "32Mi" } },
      securityContext: {
        ...leastPrivilege,
        ...(user === 0 && { capabilities: { drop: ["ALL"], add: ["DAC_OVERRIDE"] } }),
        runAsUser: user,
        runAsNonRoot: user !== 0,
        seccompProfile: { type: "RuntimeDefault" },
      },
      volumeMounts: [
        { name: source, mountPath: "/volume", readOnly: true, ...(folder && { subPath: folder }) },
        { name, mountPath: "/restorer", readOnly: true },
      ],
    } satisfies core.v1.Container,
  };
}

/** Adds an await container for each backed-up volume of an app. */
export function withAwaitContainers(app: AppSpec, backedUp: readonly BackedUpVolume[]): AppSpec {
  const { name, volumes = [], user } = app;
  const sources = new Map(volumes.map(({ volume }) => [volume.name, volume]));
  const awaiting = [...sources.values()].flatMap((volume) => {
    const { claimName } = (volume.persistentVolumeClaim ?? {}) as { claimName?: string };
    return backedUp
      .filter(
        (one) => [one.app, ...(one.sharedWith ?? [])].includes(name) && one.claim === claimName,
      )
      .map((one) =>
        renderAwaitContainer(
          one,
          volume.name as string,
          typeof user === "number" ? user : one.user,
        ),
      );
  });
  return {
    ...app,
    gates: awaiting.map(({ container }) => container),
    volumes: [...volumes, ...awaiting.map(({ volume }) => ({ volume }))],
  };
}
