import { defineConfig, globalIgnores } from "eslint/config";
import typescript from "typescript-eslint";

/** Only what makes resources needs Pulumi at run time: the rest is plain data, fast to test. */
const noPulumi = {
  regex: "^@pulumi/",
  allowTypeImports: true,
  message: "This file is pure: it may name Pulumi's types and nothing else of it.",
};

const noUpwards = {
  regex: "/(stacks/.*|operations/.*)$",
  message: "Imports point one way: a component gets what it needs as arguments.",
};

const noLab = {
  regex: "/lab/",
  message: "The lab is for trying and testing; nothing real may lean on it.",
};

/** A whole SDK takes seconds to load; its submodules do not. */
const noRoots = {
  regex: "^@pulumi/kubernetes$",
  allowTypeImports: true,
  message: "Import the submodule, such as @pulumi/kubernetes/core/v1.",
};

/** Files that Node runs as they are, from a ConfigMap: it strips types and installs nothing. */
const standalone = [
  "components/{media/wiring,backup/restorer}/**/*.ts",
  "components/cluster/{client,kinds,patience}.ts",
  "components/shared/checksum.ts",
];

const noPackages = {
  regex:
    "^(?!node:|\\./[A-Za-z]+\\.ts$|\\.\\./\\.\\./(cluster/(client|kinds|patience)|shared/checksum)\\.ts$)",
  allowTypeImports: true,
  message:
    "These scripts run alone: Node's own modules, and files that ship with them, with `.ts`.",
};

/** Syntax that is more than types, which Node cannot strip. */
const erasable = ["TSEnumDeclaration", "TSParameterProperty", "TSModuleDeclaration"].map(
  (selector) => ({ selector, message: "Node strips types and nothing more." }),
);

const restrict = (...patterns) => ({
  "@typescript-eslint/no-restricted-imports": ["error", { patterns }],
});

export default defineConfig(
  globalIgnores(["node_modules/", "dist/", "gitops/", "test/golden/"]),
  {
    files: ["**/*.ts"],
    extends: [typescript.configs.strictTypeChecked, typescript.configs.stylisticTypeChecked],
    languageOptions: {
      parserOptions: { project: "./tsconfig.json", tsconfigRootDir: import.meta.dirname },
    },
    linterOptions: { noInlineConfig: true },
    rules: {
      // Brackets show that a key comes from data and may be missing.
      "@typescript-eslint/dot-notation": ["error", { allowIndexSignaturePropertyAccess: true }],
      // The Kubernetes client's model classes are plain data, written as literals everywhere.
      "@typescript-eslint/no-unsafe-class-instance-assignment": "off",
      // A signature names the type that a parameter takes, also where its default has that type.
      "@typescript-eslint/no-unnecessary-type-annotations": "off",
      "@typescript-eslint/no-unused-vars": ["error", { ignoreRestSiblings: true }],
      "@typescript-eslint/restrict-template-expressions": ["error", { allowNumber: true }],
    },
  },
  {
    files: [
      "index.ts",
      "config/**",
      "catalogue/**",
      "stacks/**",
      "operations/**",
      "policy/**",
      "tools/**",
    ],
    ignores: ["**/*.mjs", "**/*.cjs"],
    rules: restrict(noLab, noRoots),
  },
  {
    files: ["components/**/*.ts"],
    rules: restrict(noLab, noRoots, noUpwards),
  },
  {
    files: ["config/**/*.ts", "catalogue/**/*.ts"],
    rules: restrict(noLab, noPulumi),
  },
  {
    files: [
      "components/**/{render,revision,kubeconfig}*.ts",
      "components/platform/**/[a-z]*.ts",
      "components/{app,ownApps,media}/[a-z]*.ts",
      "components/**/*{Values,Config,Manifest,Settings}.ts",
    ],
    ignores: [
      "components/app/secretData.ts",
      "components/ownApps/{createNetworks,secrets}.ts",
      "components/platform/*/prepare*.ts",
    ],
    rules: restrict(noLab, noPulumi, noUpwards),
  },
  {
    files: ["policy/**/*.ts"],
    ignores: ["policy/{index,inputs}.ts"],
    rules: restrict(noLab, noPulumi, noUpwards),
  },
  {
    files: standalone,
    rules: restrict(noPackages),
  },
  {
    files: [...standalone, "examples/**/*.ts"],
    rules: {
      "@typescript-eslint/consistent-type-imports": "error",
      // Of `import { type A }`, Node keeps the import.
      "@typescript-eslint/no-import-type-side-effects": "error",
      "no-restricted-syntax": ["error", ...erasable],
    },
  },
);
