// The database servers and queues that Bramble knows. The rules of the stack file, the import, the
// backups and the scripts for hosts all read this table.

interface DataProgram {
  /** Matches the last part of an image's name. JavaScript and awk both read this pattern. */
  readonly images: string;
  /** The names of the server's process. */
  readonly processes: readonly string[];
  /** The port of the official image. */
  readonly port: number;
}

const mysql = { folder: "/var/lib/mysql", port: 3306 };

/** The servers that `dump` can back up, with the data folder of the official image. */
export const databaseServers = {
  postgres: {
    images:
      "postg(res|resql|is)|(pgvect|timescaledb|vchord-)[^/]*|pgautoupgrade|pgrouting|paradedb",
    processes: ["postgres", "postmaster"],
    folder: "/var/lib/postgresql/data",
    port: 5432,
  },
  mysql: { ...mysql, images: "(mysql|percona)(-server)?", processes: ["mysqld"] },
  mariadb: { ...mysql, images: "mariadb-aria|([^/:]*-)?mariadb", processes: ["mariadbd"] },
  mongodb: {
    images: "mongo(db(-community-server)?)?",
    processes: ["mongod"],
    folder: "/data/db",
    port: 27017,
  },
} satisfies Record<string, DataProgram & { readonly folder: string }>;

export const dataPrograms = {
  ...databaseServers,
  redis: {
    images: "(redis|valkey|keydb)(-stack)?(-server)?|redict|dragonfly",
    processes: ["redis-server", "valkey-server", "keydb-server", "redict-server", "dragonfly"],
    port: 6379,
  },
} satisfies Record<string, DataProgram>;

export type DataProgramName = keyof typeof dataPrograms;

type Programs = Readonly<Record<string, DataProgram>>;

/** The alternatives of a regular expression for the images of these programs. */
export const imagesOf = (programs: Programs): string =>
  Object.values(programs)
    .map(({ images }) => images)
    .join("|");

/** The alternatives of a regular expression for the processes of these programs. */
export const processesOf = (programs: Programs): string =>
  Object.values(programs)
    .flatMap(({ processes }) => processes)
    .join("|");

/** The last part of an image's name, or of a program's path. */
export const programOf = (image: string): string =>
  image.replace(/@.*/, "").replace(/.*\//, "").replace(/:.*/, "");

const patterns = (Object.keys(dataPrograms) as DataProgramName[]).map(
  (name) => [name, new RegExp(`^(${dataPrograms[name].images})$`)] as const,
);

/** The program that an image is named after. */
export const dataProgramOf = (image: string): DataProgramName | undefined =>
  patterns.find(([, pattern]) => pattern.test(programOf(image)))?.[0];
