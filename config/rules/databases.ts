import { standardExtensions, suppliedExtensions } from "../../catalogue/extensions";
import { type DatabaseServer, databaseServers } from "../../catalogue/services";
import { programOf } from "../../catalogue/databases";
import { databaseName, enabledApps, type OwnAppConfig } from "../apps/schema";
import { claimsOf } from "../apps/volumes";
import { appsUsing, databasesIn, usedServices } from "../derived";
import { didYouMean, problem, type Problems } from "../problems/problems";
import type { Config } from "../schema";

/** Names of the databases and users that each server reserves for itself. */
const reservedNames: Record<DatabaseServer, readonly string[]> = {
  postgres: ["postgres", "template0", "template1", "public", "none"],
  mariadb: ["mysql", "sys", "root"],
};

const servers = [...databaseServers, "valkey"] as const;

function* extensionProblems(
  { services }: Config,
  path: string,
  wanted: readonly string[],
): Problems {
  const { spec = {} } = services.postgres;
  // Bramble cannot know the extensions of an image that the user has chosen in `spec`.
  if (/"(imageName|imageCatalogRef|extensions)"/.test(JSON.stringify(spec))) return;
  const known = [...standardExtensions, ...suppliedExtensions];
  for (const [index, name] of wanted.entries()) {
    const hint = didYouMean(name, known);
    if (!known.includes(name))
      yield problem(
        `${path}[${index}]`,
        `${name} is not in PostgreSQL's image${hint ?? ": name an image that has it in services.postgres.spec.imageName"}`,
      );
  }
}

/** Settings of the apps' databases that contradict each other or their server. */
export function* databaseProblems(config: Config): Problems {
  const { apps } = config;
  const hasHydra = usedServices(config).includes("hydra");
  for (const [app, { uses, database }] of Object.entries(apps)) {
    const path = `apps.${app}.database`;
    if (database.name !== undefined && !servers.some((one) => uses.includes(one)))
      yield problem(
        `${path}.name`,
        "needs a database server: add postgres, mariadb or valkey to `uses`",
      );
    if (database.name === "hydra" && hasHydra && uses.includes("postgres"))
      yield problem(`${path}.name`, "hydra is the database of Hydra: choose another name");
    if (database.extensions.length > 0 && !uses.includes("postgres"))
      yield problem(
        `${path}.extensions`,
        "are for PostgreSQL: add postgres to `uses`, or remove them",
      );
    yield* extensionProblems(config, `${path}.extensions`, database.extensions);
  }
  for (const server of databaseServers) {
    for (const [name, users] of databasesIn(config, server)) {
      const [first = "", ...others] = users.filter((app) => apps[app]?.backupSchedule);
      const schedule = apps[first]?.backupSchedule ?? "";
      if (reservedNames[server].includes(name))
        yield problem(
          `apps.${users[0] ?? ""}.database.name`,
          `${name} belongs to ${server} itself: set another name`,
        );
      for (const app of others) {
        if (apps[app]?.backupSchedule !== schedule)
          yield problem(
            `apps.${app}.backupSchedule`,
            `differs from that of ${first}, which has the same database: set ${schedule}`,
          );
      }
    }
  }
  yield* emptyDatabaseProblems(config);
}

/**
 * Refuses a job or a worker that seems to belong to an app, but gets an empty database of its own.
 * Any `database.name` says that the user has chosen.
 */
function* emptyDatabaseProblems(config: Config): Problems {
  const { apps } = config;
  const clients = servers.map((server) => appsUsing(config, server));
  const rows = Object.entries(enabledApps(apps)).filter(([name]) => clients.flat().includes(name));
  const serves = ({ port, ports, expose }: OwnAppConfig) =>
    [port ?? [], Object.keys(ports), expose].flat().length > 0;
  for (const [name, row] of rows) {
    if (row.database.name !== undefined || serves(row)) continue;
    const [own, isJob] = [databaseName(name, row), row.schedule !== undefined];
    const mounting = claimsOf(apps, name, row).flatMap(({ users }) => users);
    const related = rows.flatMap(([app, other]) => {
      const hasImage = programOf(other.image) === programOf(row.image);
      const hasVolume = mounting.includes(app);
      // A worker gets its tasks through Valkey, and often has no volume.
      const hasQueue = [row, other].every(({ uses }) => uses.includes("valkey"));
      const isPart = isJob
        ? other.schedule === undefined && (hasImage || hasVolume)
        : serves(other) && (hasQueue ? hasImage || hasVolume : hasImage && hasVolume);
      const hasServer = clients.some((users) => users.includes(name) && users.includes(app));
      return isPart && hasServer ? { app, hasVolume, database: databaseName(app, other) } : [];
    });
    const likely = related.find(({ hasVolume }) => hasVolume) ?? related[0];
    if (likely === undefined || related.some(({ database }) => database === own)) continue;
    const { app, hasVolume, database } = likely;
    const keys = ["apps", name, "database", "name"];
    yield {
      path: `apps.${name}.database`,
      message: `${name} has ${hasVolume ? "a volume" : "the image"} of ${app}, but a database of its own: set \`database: { name: ${database} }\` to use that of ${app}, or \`database: { name: ${own} }\` to keep its own`,
      choices: [
        { effect: `use the database of ${app}`, keys, value: database },
        { effect: "keep its own", keys, value: own },
      ],
    };
  }
}
