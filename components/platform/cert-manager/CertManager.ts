import { CustomResource } from "@pulumi/kubernetes/apiextensions/customResource";
import * as pulumi from "@pulumi/pulumi";
import { charts } from "../../../catalogue/charts";
import type { Config } from "../../../config/schema";
import { ChartRelease, type ChartReleaseArgs, type ReleaseSecret } from "../../helm/ChartRelease";
import { inheritOptions } from "../../shared/options";
import {
  certManagerValues,
  dnsTokenSecret,
  type IssuerObject,
  letsEncryptIssuers,
  privateAuthority,
} from "./values";

interface CertManagerArgs {
  readonly release: ChartReleaseArgs;
  readonly settings: Config["platform"]["certManager"];
  /** API token for the DNS provider. */
  readonly dnsToken?: pulumi.Input<string> | undefined;
}

function dnsSecrets({ dnsToken }: CertManagerArgs): ReleaseSecret[] {
  const { name, key } = dnsTokenSecret;
  return dnsToken === undefined ? [] : [{ name, stringData: { [key]: dnsToken } }];
}

/**
 * cert-manager with its cluster issuers: a private CA and, if an email address is set, Let's
 * Encrypt.
 */
export class CertManager extends pulumi.ComponentResource {
  readonly chart: ChartRelease;

  constructor(name: string, args: CertManagerArgs, opts: pulumi.ResourceOptions) {
    super("bramble:platform:CertManager", name, {}, opts);
    this.chart = new ChartRelease(
      name,
      {
        ...args.release,
        defaults: certManagerValues(args.settings.dns01?.nameservers),
        secrets: dnsSecrets(args),
      },
      inheritOptions(this, opts),
    );

    const apply = (object: IssuerObject, after: pulumi.Resource): CustomResource =>
      new CustomResource(
        `${object.metadata.name}-${object.kind.toLowerCase()}`,
        { ...object },
        inheritOptions(this, opts, [after]),
      );
    privateAuthority(charts.certManager.namespace).reduce<pulumi.Resource>(
      (previous, object) => apply(object, previous),
      this.chart.release,
    );
    const { email, dns01 } = args.settings;
    for (const issuer of email === undefined ? [] : letsEncryptIssuers(email, dns01?.provider)) {
      apply(issuer, this.chart.release);
    }
    this.registerOutputs({});
  }
}
