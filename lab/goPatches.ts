/** A change of one place in a Go module, made in a copy of it before the build. */
interface Patch {
  readonly file: string;
  readonly from: RegExp;
  readonly to: string;
}

/**
 * The provider's module is older than 4.29. Since that release it creates by POST, under a manager
 * that is not the one of its updates, and so refuses what exists; two options choose otherwise.
 *
 * @see https://github.com/pulumi/pulumi-kubernetes/blob/v4.29.0/provider/pkg/await/await.go
 */
const asReleased: readonly Patch[] = [
  {
    file: "pkg/await/await.go",
    from: /if c\.ServerSideApply \{(?=\s+force := patchForce\(c\.Inputs, nil)/,
    to: "if c.ServerSideApply && (Upsert || kinds.IsPatchResource(c.URN, c.Inputs.GetKind())) {",
  },
  {
    file: "pkg/await/await.go",
    from: /(metav1\.CreateOptions\{\s+FieldManager:) c\.FieldManager/,
    to: '$1 "pulumi-kubernetes"',
  },
  {
    file: "pkg/await/await.go",
    from: /func patchForce\(.*/,
    to: "var Upsert, Force bool\n$&\nif Force { return true }",
  },
  // Each provider resource has a process of its own.
  {
    file: "pkg/provider/provider.go",
    from: /\tenableServerSideApply := func/,
    to: `isOn := func(option, variable string) bool {
      value, isSet := vars["kubernetes:config:"+option]
      return value == trueStr || (!isSet && os.Getenv(variable) == trueStr)
    }
    await.Upsert = isOn("upsertExistingObjects", "PULUMI_K8S_UPSERT_EXISTING_OBJECTS")
    await.Force = isOn("enablePatchForce", "PULUMI_K8S_ENABLE_PATCH_FORCE")\n$&`,
  },
];

/**
 * Since 4.30 the provider passes `null` on, to the API server and to Helm.
 *
 * @see https://github.com/pulumi/pulumi-kubernetes/issues/2997
 */
const keepingNull: readonly Patch[] = [
  ...["provider", "helm_release"].map((name) => ({
    file: `pkg/provider/${name}.go`,
    from: /SkipNulls: +true/g,
    to: "SkipNulls: false",
  })),
  { file: "pkg/provider/helm_release.go", from: /release\.AllowNullValues\)/g, to: "true)" },
  {
    file: "pkg/provider/provider.go",
    from: /func equalNumbers\(.*/,
    to: "$&\nif a == nil || b == nil { return false }",
  },
];

/** Changes by module. Most let all programs build against one set of libraries. */
export const goPatches: Readonly<Record<string, readonly Patch[]>> = {
  "github.com/pulumi/pulumi-kubernetes/provider/v4": [
    ...asReleased,
    ...keepingNull,
    // The major version that newer Kubernetes libraries use.
    {
      file: "pkg/await/await.go",
      from: /structured-merge-diff\/v4/,
      to: "structured-merge-diff/v6",
    },
    // A pointer in the CLI's newer schema package.
    { file: "pkg/gen/schema.go", from: /Provider: (pschema\.ResourceSpec)/, to: "Provider: &$1" },
    // This call links the whole Go SDK, which takes almost as long to compile as everything else.
    // All it adds to a plain registration is a Go type for each kind.
    {
      file: "pkg/provider/yaml/v2/yaml.go",
      from: /res, err := yamlv2\.RegisterResource\(ctx, apiVersion, kind,/,
      to: `if apiVersion == "v1" { apiVersion = "core/v1" }
      res := &struct{ pulumi.CustomResourceState }{}
      err := ctx.RegisterResource("kubernetes:"+apiVersion+":"+kind,`,
    },
    { file: "pkg/provider/yaml/v2/yaml.go", from: /UntypedArgs\(obj\.Object\),/, to: "$& res," },
    { file: "pkg/provider/yaml/v2/yaml.go", from: /^\tyamlv2 ".*\n/m, to: "" },
  ],
};
