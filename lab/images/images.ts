import { type Image, images } from "../../catalogue/images";
import { overseerr } from "../../catalogue/media/apps/overseerr";
import { type MediaAppRow, mediaApps } from "../../catalogue/media/mediaApps";
import { extensionsOf, usedServices } from "../../config/derived";
import type { Config } from "../../config/schema";
import { fullImages } from "../full/images";
import { modules, moduleVersion } from "../goPrograms";
import { condaVersions, type LabImage, ory, scriptsFolder } from "./layers";

function mediaApp({ name, image, configPath, ports }: MediaAppRow): LabImage {
  const settings = [name, configPath, String(ports[0].number)];
  return {
    replaces: image,
    isStandIn: true,
    layers: ["base", "node", "apps"],
    entrypoint: ["node", `${scriptsFolder}/lab/images/apps/main.ts`, ...settings],
  };
}

/** A server that answers every request, where the lab needs a pod to run but not its work. */
function answerer(replaces: Image, port: number): LabImage {
  const portText = `process.env.PORT ?? process.env.EXPORTER_PORT ?? ${String(port)}`;
  const script = `process.on("SIGTERM", () => process.exit());
const text = "In the lab, nothing but this line stands in for ${replaces.repository}.";
require("http").createServer(({ url }, answer) =>
  answer.setHeader("Content-Type", "text/plain").end(url === "/metrics" ? "" : text)).listen(${portText})`;
  return {
    replaces,
    isStandIn: true,
    layers: ["base", "node"],
    entrypoint: ["node", "--eval", script, "--"],
  };
}

/** The images of charts, in the versions that packages have. */
export const chartImages = {
  traefik: { repository: "docker.io/traefik", tag: `v${condaVersions.traefik}` },
  valkey: { repository: "docker.io/valkey/valkey", tag: condaVersions.valkey },
  cloudNativePg: {
    repository: "ghcr.io/cloudnative-pg/cloudnative-pg",
    tag: moduleVersion(modules.cloudNativePg).slice(1),
  },
} satisfies Record<string, Image>;

const metallb = (name: "controller" | "speaker"): LabImage => ({
  replaces: { repository: `quay.io/metallb/${name}`, tag: moduleVersion(modules.metallb) },
  layers: [name],
  entrypoint: [`/${name}`],
});

/** Like Kubernetes' own pause container, it ends when it is told to. */
const pause = ["sh", "-c", "trap 'exit 0' TERM INT; sleep infinity & wait"];

/** What the images of the backup jobs have of Alpine. */
const alpine = ["base", "busybox"] as const;

const databases = ["base", "node", "debian", "databases"] as const;

/** All images that the lab has without a registry to pull from. Those that need compiling come last. */
export const labImages: readonly LabImage[] = [
  ...[...Object.values(mediaApps), overseerr].map(mediaApp),
  { replaces: images.pause, layers: ["base"], entrypoint: pause },
  // Earlier releases, and their stand-ins for k3s, ask for this tag.
  { replaces: { ...images.pause, tag: "3.6" }, layers: ["base"], entrypoint: pause },
  { replaces: images.busybox, layers: alpine, entrypoint: ["sh"] },
  { replaces: images.node, layers: ["base", "node"], entrypoint: ["node"] },
  {
    replaces: images.restic,
    layers: [...alpine, "backup", "authorities", "restic"],
    entrypoint: ["restic"],
  },
  { replaces: images.python, layers: [...alpine, "backup"], entrypoint: ["python3"] },
  { replaces: images.postgres, layers: databases, entrypoint: [] },
  { replaces: chartImages.valkey, layers: databases, entrypoint: ["valkey-server"] },
  { replaces: chartImages.traefik, layers: ["base", "traefik"], entrypoint: ["traefik"] },
  // For a chart from a directory, the Job that applies CRDs needs only a shell of this image.
  { replaces: images.helm, layers: ["base"], entrypoint: ["sh"] },
  { replaces: images.kubectl, layers: ["base", "kubectl"], entrypoint: ["kubectl"] },
  answerer(images.blackboxExporter, 9115),
  answerer(images.exportarr, 0),
  answerer(images.gatus, 8080),
  answerer(images.jaeger, 13133),
  answerer(images.qbittorrentExporter, 0),
  metallb("controller"),
  metallb("speaker"),
  { replaces: chartImages.cloudNativePg, layers: ["manager"], entrypoint: ["/manager"] },
];

/**
 * {@link labImages} under the tags that an earlier release pins. They contain today's programs,
 * because the package registries keep few earlier ones.
 */
export function imagesPinnedBy(pins: readonly Image[]): LabImage[] {
  return pins.flatMap((replaces) => {
    const image = labImages.find((one) => one.replaces.repository === replaces.repository);
    return image ? { ...image, replaces } : [];
  });
}

/** An image of Ory's, with the newest version that can be built. */
function oryImage(name: keyof typeof ory): LabImage {
  const replaces = { repository: `docker.io/oryd/${name}`, tag: ory[name].version };
  return { replaces, layers: [name], entrypoint: [name] };
}

/** The images of Ory Hydra and Ory Oathkeeper. */
export const oryImages = { hydra: oryImage("hydra"), oathkeeper: oryImage("oathkeeper") };

/** The images of backing services that a lab has only if its apps need them. */
export const serviceImages = {
  ...oryImages,
  mariadb: { replaces: images.mariadb, layers: ["mariadb"], entrypoint: [] },
  pgvector: {
    replaces: { ...images.postgres, tag: images.postgres.tag.replace("minimal", "standard") },
    layers: [...databases, "pgvector"],
    entrypoint: [],
  },
} satisfies Record<string, LabImage>;

/** The calendar server of the tutorial, with the user and the paths of its makers' image. */
export const tutorialImage: LabImage = {
  replaces: { repository: "ghcr.io/kozea/radicale", tag: "3.9.3" },
  // The layer `backup` has Python.
  layers: [...alpine, "backup", "radicale"],
  entrypoint: ["python3", "-m", "radicale"],
  config: { Cmd: ["--hosts", "0.0.0.0:5232,[::]:5232"], User: "1000", WorkingDir: "/app" },
};

/** {@link labImages}, with those of `lab up --full` or without. */
export function baseImages(full = false): readonly LabImage[] {
  const more: readonly LabImage[] = full ? Object.values(fullImages) : [];
  const stays = (image: LabImage) => more.every(({ replaces }) => replaces !== image.replaces);
  return [...labImages.filter(stays), ...more];
}

/** The images of a lab. Some take minutes to build, so only a lab that uses them has them. */
export function imagesFor(config: Config, full = false): readonly LabImage[] {
  const used: string[] = usedServices(config);
  if (extensionsOf(config, Object.keys(config.apps)).includes("vector")) used.push("pgvector");
  const wanted = Object.entries(serviceImages).filter(([name]) => used.includes(name));
  return [...baseImages(full), tutorialImage, ...wanted.map(([, image]) => image)];
}
