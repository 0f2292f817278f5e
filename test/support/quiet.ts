import * as pulumi from "@pulumi/pulumi";
import { dropDebuggingAids, skipEncoding } from "../../operations/lib/program/inProcess";

// Without an engine the SDK writes warnings to the terminal, for every plan of every test the same
// ones. What is warned of is asserted where the configuration is parsed.
Object.assign(pulumi.log, { warn: () => Promise.resolve() });

dropDebuggingAids();
skipEncoding();
