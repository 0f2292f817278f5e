// All of Bramble, and a resource of your own: docs/your-own-folder.md#add-your-own-resources
const bramble = require("@bramble-k3s/bramble");
const k8s = require("@pulumi/kubernetes");

const greeting = new k8s.core.v1.ConfigMap(
  "greeting",
  {
    metadata: { name: "greeting", namespace: "default" },
    data: { text: `Hello from ${bramble.config.cluster.name}` },
  },
  bramble.options,
);

// Bramble's commands read its outputs, so pass them on.
module.exports = { ...bramble, greeting: greeting.metadata.name };
