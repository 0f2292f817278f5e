/** Keys and their values, as JSON. */
export type Fields = Readonly<Record<string, unknown>>;

/** A container, whichever file describes it. */
export interface Service {
  readonly name: string;
  /**
   * Its keys as `docker compose config --format json` prints them: merged, in their long form, with
   * absolute paths and with `env_file` read into `environment`. Unlike in that output, `$` is not
   * doubled, and a variable without a value is left out.
   */
  readonly values: Fields;
  /** Where a key is written, such as `compose.yaml:12 web.ports`. */
  readonly at: (key: string) => string;
}

/** A Compose project, or Quadlet units that belong together. */
export interface Project {
  readonly name: string;
  /** The folder of its first file. */
  readonly folder: string;
  readonly services: readonly Service[];
  /** Its top-level sections, as Compose prints them. Each network and volume has its `name`. */
  readonly networks: Readonly<Record<string, Fields>>;
  readonly volumes: Readonly<Record<string, Fields>>;
  /** A secret that comes from a variable has the variable's value as `content`. */
  readonly secrets: Readonly<Record<string, Fields>>;
  readonly configs: Readonly<Record<string, Fields>>;
  /** The variables that were substituted into its files, by name. Any of them may be a secret. */
  readonly variables: Readonly<Record<string, string>>;
  /** One line for each part that was not read, with its place and what to do. */
  readonly notes: readonly string[];
}

/** The facts about an image that its registry gives. */
export interface ImageFacts {
  /** The digest of the manifest or, for several architectures, of their index. */
  readonly digest: string;
  /** Such as `arm64`. */
  readonly architectures: readonly string[];
  /** Empty: root. */
  readonly user: string;
  /** Such as `80/tcp`. */
  readonly ports: readonly string[];
  /** Folders that it declares as volumes. */
  readonly volumes: readonly string[];
  /** Its HEALTHCHECK, such as `["CMD-SHELL", "curl -f localhost"]`. */
  readonly healthcheck?: readonly string[] | undefined;
}
