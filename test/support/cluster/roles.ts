// What the programs of test/fixtures/projects do, by the names that the import gives their apps.
import type { ProjectName } from "./importProject";
import type { Role } from "./Service";

export type Roles = Readonly<Record<string, Role>>;

const n8n = {
  database: "n8n-postgres",
  endsWithout: ["n8n-postgres", "n8n-redis"],
  calls: ["n8n-redis"],
};

/** Its database is on the shared server, which always answers. */
const authentik = { waitsFor: ["authentik-redis"], calls: ["authentik-redis"] };

/** `check_zammad_ready` in the image's entrypoint boots Rails, and looks for pending migrations. */
const zammad = {
  waitsFor: ["zammad-postgresql", "zammad-redis"],
  awaitsMigrationOf: "zammad-postgresql",
};
const rails = { ...zammad, database: "zammad-postgresql", calls: ["zammad-redis"] };

/** The first app of each project is its main app. */
export const roles: Readonly<Record<ProjectName, Roles>> = {
  immich: {
    "immich-server": {
      takes: "requests",
      database: "immich-database",
      endsWithout: ["immich-database", "immich-redis"],
      calls: ["immich-redis", "immich-machine-learning"],
    },
    "immich-machine-learning": {},
    "immich-redis": {},
    "immich-database": {},
  },
  paperless: {
    // Its consumer runs in the same container, and needs no request.
    paperless: {
      takes: "jobs",
      database: "paperless-db",
      waitsFor: ["paperless-db", "paperless-broker"],
      calls: ["paperless-broker", "paperless-gotenberg", "paperless-tika"],
    },
    "paperless-db": {},
    "paperless-broker": {},
    "paperless-gotenberg": {},
    "paperless-tika": {},
  },
  nextcloud: {
    // A new version runs `occ upgrade` before it opens its port.
    nextcloud: {
      database: "nextcloud-db",
      endsWithout: ["nextcloud-db", "nextcloud-redis"],
      calls: ["nextcloud-redis"],
    },
    "nextcloud-web": { takes: "requests", resolves: "nextcloud", calls: ["nextcloud"] },
    "nextcloud-cron": { takes: "jobs", database: "nextcloud-db", calls: ["nextcloud-redis"] },
    "nextcloud-db": {},
    "nextcloud-redis": {},
  },
  n8n: {
    n8n: { ...n8n, takes: "requests" },
    "n8n-worker": { ...n8n, takes: "jobs" },
    "n8n-runner": { takes: "jobs", waitsFor: ["n8n"], calls: ["n8n"] },
    "n8n-worker-runner": { takes: "jobs", waitsFor: ["n8n-worker"], calls: ["n8n-worker"] },
    "n8n-postgres": {},
    "n8n-redis": {},
  },
  authentik: {
    authentik: { ...authentik, takes: "requests" },
    "authentik-worker": { ...authentik, takes: "jobs" },
    "authentik-redis": {},
  },
  zammad: {
    "zammad-railsserver": rails,
    "zammad-websocket": rails,
    "zammad-scheduler": {
      ...rails,
      takes: "jobs",
      calls: ["zammad-redis", "zammad-memcached", "zammad-elasticsearch"],
    },
    "zammad-nginx": {
      ...zammad,
      takes: "requests",
      calls: ["zammad-railsserver", "zammad-websocket"],
    },
    "zammad-init": {
      migrates: true,
      database: "zammad-postgresql",
      waitsFor: ["zammad-postgresql", "zammad-elasticsearch"],
    },
    "zammad-backup": { ...zammad, takes: "jobs" },
    "zammad-postgresql": {},
    "zammad-elasticsearch": {},
    "zammad-redis": {},
    "zammad-memcached": {},
  },
  library: {
    bazarr: { takes: "jobs", calls: ["sonarr", "radarr"] },
    sonarr: { takes: "jobs", calls: ["jellyfin"] },
    radarr: { takes: "jobs", calls: ["jellyfin"] },
    jellyfin: { takes: "requests" },
  },
};
