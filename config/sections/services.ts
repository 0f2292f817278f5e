import { z } from "zod";
import { images } from "../../catalogue/images";
import { accessKeys } from "../apps/access";
import { resources } from "../apps/container";
import { chartOverrides } from "./charts";
import { atLeast, complaint, dnsLabel, freeForm, quantity } from "../values/fields";

const notMariadb = complaint(`is not a tag of MariaDB's images (such as ${images.mariadb.tag})`);

/** Backing services of your apps: `bramble:services`. Each is installed if an app `uses` it. */
export const services = z.strictObject({
  postgres: z
    .strictObject({
      instances: atLeast(1)
        .default(1)
        .describe(
          "Number of instances, each on another host. With `3` it survives the loss of a host.",
        ),
      storage: quantity
        .default("5Gi")
        .describe(
          "Size of new volumes. It can only grow. `spec: { storage: { resizeInUseVolumes: true } }` lets existing ones grow too, if their class can.",
        ),
      version: z
        .string()
        .regex(
          /^\d+(\.\d+)?-[\w.-]+$/,
          complaint(`is not a tag of CloudNativePG's images (such as ${images.postgres.tag})`),
        )
        .default(images.postgres.tag)
        .describe(
          "Tag of `ghcr.io/cloudnative-pg/postgresql`; `minimal` becomes `standard` while an app names the extension `vector`. Another major version than the data has is refused.",
        ),
      spec: freeForm
        .optional()
        .describe(
          "Changes to the `spec` of CloudNativePG's Cluster, such as `resources`, merged like the values of charts.",
        ),
      operator: z.strictObject(chartOverrides).prefault({}).describe("Chart of CloudNativePG."),
    })
    .prefault({})
    .describe("PostgreSQL, with a database for each app that uses it."),
  mariadb: z
    .strictObject({
      storage: quantity.default("5Gi").describe("Size of its volume. It can only grow."),
      version: z
        .string(notMariadb)
        .regex(/^\d+\.\d+[\w.-]*$/, notMariadb)
        .default(images.mariadb.tag)
        .describe("Tag of `docker.io/library/mariadb`, 10.11 or newer. It can only go up."),
      resources: resources.prefault({}).describe("Default: 256Mi of memory, and up to 768Mi."),
    })
    .prefault({})
    .describe("MariaDB, with a database for each app that uses it."),
  valkey: z
    .strictObject({
      storage: quantity.default("1Gi").describe("Size of its volume."),
      ...chartOverrides,
    })
    .prefault({})
    .describe("Valkey, a replacement for Redis, with a database for each app that uses it."),
  hydra: z
    .strictObject({
      host: dnsLabel.default("hydra").describe("People log in at `https://<host>.<domain>`."),
      public: accessKeys.public,
      ...chartOverrides,
    })
    .prefault({})
    .describe("Ory Hydra. It has no users: name your own login page in its `values`."),
  oathkeeper: z
    .strictObject({
      host: dnsLabel.default("gateway").describe("It answers at `https://<host>.<domain>`."),
      public: accessKeys.public,
      rules: z
        .array(freeForm)
        .default([])
        .describe("Access rules, as in its documentation. Requests without a rule are refused."),
      ...chartOverrides,
    })
    .prefault({})
    .describe("Ory Oathkeeper, a gateway in front of the apps that use it."),
});
