// A k3s cluster and nothing else: docs/your-own-folder.md#use-the-components
const { K3sCluster } = require("@bramble-k3s/bramble/components");
const pulumi = require("@pulumi/pulumi");

const config = new pulumi.Config();

const cluster = new K3sCluster("home", {
  // Each is { name, address, role, hostKey }.
  hosts: config.requireObject("hosts"),
  ssh: { user: "pi" },
  // Without a key, the ssh-agent logs in.
  privateKey: config.getSecret("sshPrivateKey"),
  k3s: config.getObject("k3s"),
});

exports.kubeconfig = cluster.kubeconfig;
