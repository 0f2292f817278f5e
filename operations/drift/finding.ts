/** One difference from the program. */
export interface Finding {
  /** Name of a host, or `cluster`. */
  readonly where: string;
  /** What differs: a path, a unit, a sysctl, a field of an object. */
  readonly what: string;
  readonly found: string;
  readonly wanted: string;
  readonly fix: string;
  /** The resource that fixes it: its command runs again, or it is refreshed and updated. */
  readonly heal?: { readonly urn: string; readonly by: "again" | "refresh" };
}

/** The `where` of findings in the cluster. */
export const inCluster = "cluster";

/** The fix for everything that `--heal` can fix. */
export const healFix = "bramble cluster drift --heal";
