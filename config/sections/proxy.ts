import { z } from "zod";
import { checkedString } from "../values/fields";

const isProxy = (text: string) => /^https?:\/\/[a-z0-9.-]+(:\d{1,5})?\/?$/i.test(text);

const example = "such as http://proxy.lan:3128; user and password go into the secret proxyLogin";

/** The HTTP proxy of the hosts: `bramble:network.proxy`. */
export const proxy = z.strictObject({
  url: checkedString(isProxy, `a proxy's URL (${example})`).describe(
    "The proxy, for HTTP and HTTPS.",
  ),
  noProxy: z
    .array(
      checkedString(
        (text) => /^\.?[a-z0-9][a-z0-9.-]*(\/\d{1,2})?$/i.test(text),
        "a name, domain or CIDR block (such as nas.lan, .example.org or 198.51.100.0/24)",
      ),
    )
    .default([])
    .describe(
      "What is reached without the proxy, in addition to the cluster and all private addresses.",
    ),
});

/** `bramble:hosts[].proxy`. */
export const hostProxy = checkedString(
  (text) => text === "none" || isProxy(text),
  `a proxy's URL or \`none\` (${example})`,
);
