import { type MediaAppDefinition, titlesOf } from "../definition";
import { servarr } from "../servarr";

/** @param managers the apps that get Prowlarr's indexers. */
export const prowlarr = (managers: readonly MediaAppDefinition[]) =>
  servarr({
    name: "prowlarr",
    title: "Prowlarr",
    component: "indexer-manager",
    description: `Keeps the indexers and hands them to ${titlesOf(managers)}`,
    image: {
      // renovate: datasource=docker depName=lscr.io/linuxserver/prowlarr
      repository: "lscr.io/linuxserver/prowlarr",
      tag: "3.2.1.5871-ls175",
    },
    wave: 1,
    port: 9696,
    exporterPort: 9707,
    media: "none",
    limits: { cpu: "1", memory: "512Mi" },
    links: [
      ...managers.map(({ name }) => ({
        to: name,
        as: "application" as const,
        syncLevel: "fullSync",
      })),
      { to: "download-client", as: "downloadClient", category: "prowlarr" },
    ],
  });
