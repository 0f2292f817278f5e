import { action, command, hostCommand, hostsOf } from "./command";

const podman = hostCommand(
  "podman",
  "run the same apps under k3s and under Podman on a server, and write down what each costs",
  "benchmark podman pi-1",
)
  .argument("[host]", "a server with podman and apache2-utils (default: the first server)")
  .action(
    action(async (name, options) => {
      const { benchmarkPodman } = await import("../operations/benchmark/podman.ts");
      const { access, print } = await hostsOf(options);
      return benchmarkPodman(access, name, print);
    }),
  );

export const benchmark = command("benchmark", "measure a host", "benchmark podman").addCommand(
  podman,
);
