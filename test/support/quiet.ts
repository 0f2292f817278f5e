import * as pulumi from "@pulumi/pulumi";

// Without an engine the SDK writes warnings to the terminal, for every plan of every test the same
// ones. What is warned of is asserted where the configuration is parsed.
Object.assign(pulumi.log, { warn: () => Promise.resolve() });

// The pipes of Node are sockets. A Bash below level 2 that reads from one assumes that sshd has
// started it, and runs the developer's ~/.bashrc before each piece of shell.
process.env["SHLVL"] = "2";

// Node parses these certificates whenever it starts, which takes longer than the rest of its start.
// Unit tests connect to no server that needs them.
delete process.env["NODE_EXTRA_CA_CERTS"];
