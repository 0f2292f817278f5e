import { parser } from "@prometheus-io/lezer-promql";
import { z } from "zod";
import { mebibytesOf } from "./quantity";
import {
  absolutePath,
  address,
  appName,
  checkedString,
  checkedValue,
  cpuQuantity,
  dnsLabel,
  imageName,
  port,
  quantity,
  shown,
  variableName,
} from "./fields";
import { cron } from "./schedules";

/** At least daily, or the alert for old backups would fire. */
export const backupSchedule = checkedString((text) => {
  const hour = String.raw`([01]?\d|2[0-3])`;
  const hours = String.raw`(${hour}|(\*|${hour}-${hour})(/([1-9]|1\d|2[0-3]))?)`;
  const isRising = [...text.matchAll(/(\d+)-(\d+)/g)].every(
    ([, from, to]) => Number(from) <= Number(to),
  );
  return (
    isRising &&
    new RegExp(String.raw`^(hourly|daily|[0-5]?\d +${hours}(,${hours})*( +\*){3})$`).test(text)
  );
}, "a schedule for backups (hourly, daily, or cron with one minute for every day, such as 15 */6 * * *)")
  .optional()
  .describe(
    "When its data is backed up: `hourly`, or cron such as `15 */6 * * *`. Default: `daily`, from `ops.appBackups.hour` on.",
  );

const wholeNumber = z.number().int().min(1);

const replicas = z
  .union(
    [
      wholeNumber,
      z.strictObject({
        min: wholeNumber,
        max: wholeNumber,
        cpu: wholeNumber.max(100).default(70),
      }),
    ],
    {
      error: ({ input }) =>
        `${shown(input)} is not a number of replicas (such as 2, or { min: 2, max: 5, cpu: 70 })`,
    },
  )
  .meta({ expected: "a number, or a range" })
  .default(1)
  .describe(
    "How many run at once. `{ min: 2, max: 5, cpu: 70 }`: as many as keep their CPU use at 70 % of what they request.",
  );

const anyPort = checkedValue<number | string>(
  (text) => port.safeParse(Number(text.replace(/\/(tcp|udp)$/, ""))).success,
  "a port (such as 6881 or 53/udp)",
);

const portName = z.string().refine((text) => /^(?!http$)(?=.*[a-z])[a-z0-9-]{1,15}$/.test(text), {
  error: ({ input }) =>
    `${shown(input)} is no name of a port (lower-case letters, digits and '-', at most 15; http is that of \`port\`)`,
});

const text = checkedValue<string | number | boolean>(() => true, "text (put it in quotes)");

/** Variables with plain text, which people and previews see. */
export const environment = z
  .record(variableName, text)
  .default({})
  .describe("Environment variables, in plain text.");

/** The error does not repeat the text, which may be the secret itself. */
export const configKey = z
  .string()
  .regex(
    /^[A-Za-z][A-Za-z0-9_-]*$/,
    "is no key of the encrypted config (letters, digits, '_' and '-', such as paymentKey)",
  );

const secrets = z
  .union([z.array(configKey), z.record(variableName, configKey)], {
    error:
      "names no secrets (write [paymentKey], or { STRIPE_KEY: paymentKey } to choose the variable)",
  })
  .meta({ expected: "a list of names, or a map of variables to them" })
  .default([])
  .describe(
    "Keys of the encrypted config (`pulumi config set --secret paymentKey`). The app gets `paymentKey` as PAYMENT_KEY; `{ STRIPE_KEY: paymentKey }` chooses the variable.",
  );

const alertName = checkedString(
  (text) => /^[A-Z][A-Za-z0-9]*$/.test(text),
  "the name of an alert (letters and digits, the first a capital, such as PaymentsFail)",
);

const promql = checkedString((text) => {
  let isValid = true;
  parser.parse(text).iterate({
    enter: ({ type }) => {
      if (type.isError) isValid = false;
    },
  });
  return isValid;
}, "PromQL (such as increase(payments_failed_total[10m]) > 5)");

const argument = z.array(z.string());

const server = checkedValue<string>(
  (text) => /^https?:\/\/[a-z0-9.-]+(:\d+)?\/?$/i.test(text) && URL.canParse(text),
  "the URL of a server (such as http://10.69.1.20:8080, without a path)",
);

/** What an app requests of CPU and memory, and what it may use. */
export const resources = z.strictObject({
  cpu: cpuQuantity.optional().describe("CPU it is sure to get, such as `250m`; it may use more."),
  memory: quantity.optional().describe("Memory it is sure to get; also its limit."),
  memoryLimit: quantity.optional().describe("Memory at which it is ended. Default: `memory`."),
});

/** The text of plain variables: YAML reads some as numbers. */
export function variablesOf(given: z.output<typeof environment>): Record<string, string> {
  return Object.fromEntries(Object.entries(given).map(([name, value]) => [name, String(value)]));
}

interface Resources {
  readonly requests: { readonly cpu: string; readonly memory: string };
  readonly limits: { readonly cpu?: string; readonly memory: string };
}

/** Requests and limits of an app: those of the stack file, or else the usual ones. */
export function resourcesOf(
  { cpu, memory, memoryLimit = memory }: z.output<typeof resources>,
  usual: Resources,
): Resources {
  const isLess =
    memoryLimit !== undefined && mebibytesOf(memoryLimit) < mebibytesOf(usual.requests.memory);
  return {
    requests: {
      cpu: String(cpu ?? usual.requests.cpu),
      memory: memory ?? (isLess ? memoryLimit : usual.requests.memory),
    },
    limits: {
      // A request above the usual limit would be refused.
      ...(cpu === undefined && usual.limits),
      memory: memoryLimit ?? usual.limits.memory,
    },
  };
}

const urlPath = (example: string) =>
  z.string().regex(/^\/\S*$/, {
    error: ({ input }) => `${shown(input)} is no path (such as ${example})`,
  });

const app = z.strictObject({
  image: imageName.describe("Container image with its tag or digest."),
  port: port
    .optional()
    .describe("The port of its HTTP server. Unset: nobody can reach it, as with a worker."),
  ports: z.record(portName, anyPort).default({}).describe("More ports by name, such as 53/udp."),
  health: urlPath("/healthz")
    .optional()
    .describe(
      "Path that answers 2xx when it works, asked for the host `localhost`. Default: the port accepts connections.",
    ),
  metrics: urlPath("/metrics")
    .optional()
    .describe("Path at `port` from which Prometheus reads its metrics."),
  alerts: z
    .record(alertName, promql)
    .default({})
    .describe("Alerts by name: PromQL that returns something while there is a problem."),
  replicas,
  host: dnsLabel
    .optional()
    .describe("Serve it at `https://<host>.<network.domain>`. Default: in the cluster only."),
  login: z
    .enum(["none", "gate"])
    .default("none")
    .describe("`gate`: Bramble's login stands before it. `none`: it has its own, or is public."),
  previous: z
    .strictObject({
      url: server.describe("Where it listens, without a path. An IP address or a host name."),
      percent: z.number().int().min(0).max(100).describe("Its share of the requests."),
    })
    .optional()
    .describe("The system outside the cluster that this app replaces. It shares `host` with it."),
  canary: z
    .strictObject({
      image: imageName.describe("Container image of the new version."),
      percent: z.number().int().min(1).max(99).describe("Its share of the requests."),
    })
    .meta({
      expected: "a version and its share ({ image: ghcr.io/acme/backend:1.9.0, percent: 10 })",
    })
    .optional()
    .describe("A new version to try beside `image`. It shares `host` with it."),
  address: address
    .optional()
    .describe(
      "A LoadBalancer address from a pool, for all its ports. With `login: gate`, for `ports` only.",
    ),
  environment,
  secrets,
  uses: z
    .array(dnsLabel)
    .default([])
    .describe("Apps that it may call, each at `http://<name>:<port>`."),
  lan: z
    .boolean()
    .default(false)
    .describe(
      "Whether it may call devices in your network, such as cameras. It may always call the Internet.",
    ),
  volumes: z
    .record(
      absolutePath,
      z.strictObject({
        size: quantity.describe("Size of the volume."),
        shared: z
          .boolean()
          .default(false)
          .describe("On the NFS server, for several replicas. Otherwise on one host's disk."),
        backup: z
          .boolean()
          .default(true)
          .describe("Back it up. `false`: for large files that you have elsewhere."),
      }),
    )
    .default({})
    .describe("Volumes by the path at which it finds them. They stay when the app is removed."),
  backupSchedule,
  formerly: z
    .union([appName, z.array(appName).min(1)], {
      error: ({ input }) =>
        `${shown(input)} is no former name of the app (such as notes, or [notes, diary] with the oldest first)`,
    })
    .meta({ expected: "a name, or a list of names" })
    .optional()
    .describe(
      "Its name before it was renamed; after several renames a list, the oldest first. Its volumes, database and backups keep that name, so this line stays.",
    ),
  files: z
    .record(
      z.string().refine((path) => /^(\/[A-Za-z0-9._-]+)+$/.test(path), {
        error: ({ input }) => `${shown(input)} is no path of a file (such as /etc/app/config.toml)`,
      }),
      z.string(),
    )
    .default({})
    .describe("Small text files by their path, without secrets."),
  resources: resources.prefault({}).describe("Default: `{ cpu: 50m, memory: 256Mi }`."),
  command: argument.min(1).optional().describe("Replaces the image's entrypoint."),
  args: argument.optional().describe("Replaces the image's arguments."),
  user: checkedValue<number | string>(
    (text) => /^([1-9]\d*|root)$/.test(text),
    "a user (a number, such as 1000, or root)",
  )
    .optional()
    .describe(
      "User id it runs as; `root` for images that have to start so. Default: the image's own, if that is a number other than 0.",
    ),
  schedule: cron.optional().describe("Run it at these times and let it end, instead of always."),
  before: argument
    .min(1)
    .optional()
    .describe("Command that runs once, with the new image, before it replaces the old version."),
});

/** The user's own apps, by name: `bramble:apps`. */
export const apps = z.record(appName, app);

/** A row of `bramble:apps` with its defaults. */
export type OwnAppConfig = z.output<typeof app>;

export const formerNames = ({ formerly = [] }: Pick<OwnAppConfig, "formerly">): string[] =>
  [formerly].flat();

/** The name that an app's volumes, database and backups go by. */
export const dataName = (name: string, row: Pick<OwnAppConfig, "formerly">): string =>
  formerNames(row)[0] ?? name;

/** The claim for a path: `/var/lib/app` of `backend` is `backend-var-lib-app`. */
export const claimName = (app: string, path: string): string =>
  `${app}${path.toLowerCase().replaceAll(/[^a-z0-9]+/g, "-")}`.replace(/-$/, "");

/** `paymentKey` as a variable: `PAYMENT_KEY`. */
function variableOf(key: string): string {
  return key
    .replaceAll(/([a-z0-9])([A-Z])/g, "$1_$2")
    .replaceAll("-", "_")
    .toUpperCase();
}

/** An app's secrets: keys of the encrypted config, by environment variable. */
export function secretVariables({ secrets }: Pick<OwnAppConfig, "secrets">) {
  return Array.isArray(secrets)
    ? Object.fromEntries(secrets.map((key) => [variableOf(key), key]))
    : secrets;
}

const named = z
  .record(z.string(), z.object({ secrets: secrets.catch([]) }).catch({ secrets: [] }))
  .catch({});

/**
 * Keys of the encrypted config that apps name.
 *
 * @param input `bramble:apps` as written; other mistakes in it do not matter here.
 */
export function appSecretKeys(input: unknown): string[] {
  const rows = Object.values(named.parse(input));
  return [...new Set(rows.flatMap((row) => Object.values(secretVariables(row))))];
}
