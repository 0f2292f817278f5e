import { z } from "zod";
import { chartSource, freeForm, nonEmpty } from "../values/fields";

export const charts = z.strictObject({
  mirror: chartSource
    .optional()
    .describe(
      "Every chart from here: an OCI path or repository URL, such as oci://registry.lan/charts, or a directory of archives (`<chart>-<version>.tgz`) on this machine.",
    ),
});

/** Overrides for the chart of a release. Every release has these keys. */
export const chartOverrides = {
  version: nonEmpty
    .optional()
    .describe("Version of its chart. Default: the one that Bramble is tested with."),
  values: freeForm
    .optional()
    .describe("Values for its chart, merged over Bramble's; see [charts](components/charts.md)."),
};
