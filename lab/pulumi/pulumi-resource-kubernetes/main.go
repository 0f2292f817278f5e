// Command pulumi-resource-kubernetes is Pulumi's Kubernetes provider. The provider's own main embeds
// generated files that its Go module lacks: the schema and a mapping, which only code generators read.
package main

import "github.com/pulumi/pulumi-kubernetes/provider/v4/pkg/provider"

// version is that of the program's SDK, set when linking: the engine refuses an older plugin.
var version string

func main() {
	provider.Serve("kubernetes", version, []byte("{}"), []byte("{}"))
}
