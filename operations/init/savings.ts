import { stringify } from "yaml";
import { mergeValues } from "../../config/values/mergeValues";
import { mediaAppNames } from "../../catalogue/media/mediaApps";
import type { Config } from "../../config/schema";
import { demandOf } from "../../components/capacity/demand";
import { compareMemory, hostMemory } from "../../components/capacity/fit";

const off = { enabled: false };

const smaller = {
  plex: { resources: { memory: "512Mi", memoryLimit: "2Gi" } },
  qbittorrent: { resources: { memory: "256Mi", memoryLimit: "1Gi" } },
};

/** The apps that are needed to request, download and play a film or a series. */
const essential = ["overseerr", "radarr", "sonarr", "prowlarr", "qbittorrent", "plex"];
const extras = mediaAppNames.filter((name) => !essential.includes(name));

/** The ways to save memory on small hosts, starting with the one that is missed least. */
const steps = [
  { what: "Plex requests 512Mi and qBittorrent 256Mi", apps: smaller },
  { what: "no Jaeger (traces)", platform: { tracing: off } },
  { what: "no Argo CD (GitOps)", platform: { argocd: off } },
  { what: "no Loki and Alloy (logs)", platform: { logging: off } },
  { what: `no ${extras.join(" and ")}`, apps: Object.fromEntries(extras.map((one) => [one, off])) },
  { what: "no Prometheus and Grafana (metrics and alerts)", platform: { monitoring: off } },
];

/**
 * Returns the options for saving memory: no step, the first step, the first two, and so on. Each
 * has its lines for the stack file and a description of its steps.
 */
export function savings(hasMedia: boolean) {
  const possible = steps.filter(({ apps }) => hasMedia || apps === undefined);
  return [[], ...possible.map((_, last) => possible.slice(0, last + 1))].map((taken) => {
    const lines = (key: "apps" | "platform", heading: string, indent: string) => {
      const rows = Object.entries(taken.map((step) => step[key] ?? {}).reduce(mergeValues, {}));
      const flow = (value: unknown) => stringify(value, { collectionStyle: "flow" }).trim();
      const all = rows.map(([name, value]) => `${indent}  ${name}: ${flow(value)}\n`);
      return all.length === 0 ? "" : `${heading}: # to fit the hosts' memory\n${all.join("")}`;
    };
    return {
      text:
        lines("apps", "  bramble:media:\n    apps", "    ") +
        lines("platform", "  bramble:platform", "  "),
      words: taken.map(({ what }) => what),
    };
  });
}

/**
 * Whether a stack fits hosts with this nominal memory, of which firmware and kernel take a tenth.
 */
export function fits(config: Config, gigabytes: number): boolean {
  const hosts = config.hosts.map((host) => hostMemory(host, gigabytes * 1024 * 0.9));
  const { problems, warnings } = compareMemory(demandOf(config), hosts);
  return problems.length + warnings.length === 0;
}
