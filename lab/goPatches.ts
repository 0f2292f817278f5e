/** A change of one place in a Go module, made in a copy of it before the build. */
interface Patch {
  readonly file: string;
  readonly from: RegExp;
  readonly to: string;
}

/** What it takes to build all programs against one set of libraries, by module. */
export const goPatches: Readonly<Record<string, readonly Patch[]>> = {
  "go.universe.tf/metallb": [
    // CloudNativePG's newer controller-runtime has one more parameter here.
    {
      file: "internal/k8s/webhook.go",
      from: /NewWebhookHandler\(mgr\.GetScheme\(\)/,
      to: "$&, conversion.NewRegistry()",
    },
  ],
  "github.com/pulumi/pulumi-kubernetes/provider/v4": [
    // The major version that newer Kubernetes libraries use.
    {
      file: "pkg/await/await.go",
      from: /structured-merge-diff\/v4/,
      to: "structured-merge-diff/v6",
    },
    // A pointer in the CLI's newer schema package.
    { file: "pkg/gen/schema.go", from: /Provider: (pschema\.ResourceSpec)/, to: "Provider: &$1" },
    // This call links the whole Go SDK, which takes almost as long to compile as everything else.
    // It serves only resources that Bramble does not use.
    {
      file: "pkg/provider/yaml/v2/yaml.go",
      from: /yamlv2\.RegisterResource\(.*/,
      to: `pulumi.CustomResource(nil), fmt.Errorf("%s %s: the lab's build has no yaml/v2, helm/v4 or kustomize/v2", apiVersion, resourceName)`,
    },
    {
      file: "pkg/provider/yaml/v2/yaml.go",
      from: /^.*"github\.com\/pulumi\/pulumi-kubernetes\/sdk\/.*\n/gm,
      to: "",
    },
  ],
};
