import { join } from "node:path";
import { imported, withStack } from "../appImport";

export const projectNames = [
  "immich",
  "paperless",
  "nextcloud",
  "n8n",
  "authentik",
  "zammad",
  "library",
] as const;

export type ProjectName = (typeof projectNames)[number];

export const projectFolder = (name: ProjectName) =>
  join(__dirname, "../../fixtures/projects", name);

/** Sends a project through `bramble apps import --yes --offline`. */
export const importProject = (name: ProjectName) =>
  withStack((fake) => imported({}, fake, { files: [projectFolder(name)] }));
