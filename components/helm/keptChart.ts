import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import { existsSync, mkdirSync, renameSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { gunzipSync } from "node:zlib";
import { parse } from "yaml";
import { chartArchive, type ChartSource } from "../../catalogue/charts";

const sha256 = (data: string | Buffer) => createHash("sha256").update(data).digest("hex");

/**
 * An HTTP GET. It uses curl, which honors the machine's proxy and CAs as Helm does, and is
 * synchronous, because the program needs the chart before it registers the release. A URL may
 * contain a login, so it is passed on standard input.
 */
function get(url: string, options: Readonly<Record<string, string>> = {}): Buffer {
  const input = Object.entries({ url, ...options })
    .map(([name, value]) => `${name} = ${JSON.stringify(value)}\n`)
    .join("");
  const limits = ["--connect-timeout", "10", "--speed-time", "20", "--proto", "=http,https"];
  const { status, error, stdout, stderr } = spawnSync(
    "curl",
    ["-sSLg", ...(options["write-out"] ? [] : ["--fail"]), ...limits, "--config", "-"],
    { input, maxBuffer: Infinity },
  );
  if (status !== 0) throw new Error(error ? "curl is not on PATH" : stderr.toString().trim());
  return stdout;
}

interface Download {
  readonly archive: Buffer;
  readonly digest: string | undefined;
}

/** @see https://helm.sh/docs/topics/chart_repository/#the-index-file */
function fromIndex({ chart, repository, version }: ChartSource): Download {
  const index = parse(get(`${repository}/index.yaml`).toString(), {
    schema: "failsafe",
    uniqueKeys: false,
  }) as {
    entries?: Record<string, { version?: string; urls?: string[]; digest?: string }[] | undefined>;
  } | null;
  const plain = (text = "") => text.replace(/^v/, "");
  const entry = index?.entries?.[chart]?.find((listed) => plain(listed.version) === plain(version));
  const [url] = entry?.urls ?? [];
  if (url === undefined) throw new Error("its repository does not list it");
  return { archive: get(new URL(url, `${repository}/`).href), digest: entry?.digest };
}

/** @see https://helm.sh/docs/topics/registries/#helm-chart-manifest */
function fromRegistry({ chart, repository, version }: ChartSource): Download {
  const [host = "", ...path] = `${repository}/${chart}`.slice("oci://".length).split("/");
  const base = `https://${host.replace(/^docker\.io$/, "registry-1.$&")}/v2/${path.join("/")}`;
  const manifest = `${base}/manifests/${version.replace("+", "_")}`;
  const headers = get(manifest, { "dump-header": "-", output: "/dev/null", "write-out": "\n" });
  const challenge = /^www-authenticate: bearer (.*)/im.exec(headers.toString())?.[1] ?? "";
  const field = (name: string) => new RegExp(`\\b${name}="([^"]*)"`).exec(challenge)?.[1];
  const realm = field("realm");
  const login: Record<string, string> = {};
  if (realm !== undefined) {
    const url = new URL(realm);
    url.searchParams.set("service", field("service") ?? host);
    url.searchParams.set("scope", `repository:${path.join("/")}:pull`);
    const grant = JSON.parse(get(url.href).toString()) as Record<string, string | undefined>;
    login["oauth2-bearer"] = grant["token"] ?? grant["access_token"] ?? "";
  }
  const header = "Accept: application/vnd.oci.image.manifest.v1+json";
  const { layers } = JSON.parse(get(manifest, { ...login, header }).toString()) as {
    layers?: { mediaType: string; digest: string }[];
  };
  const layer = layers?.find(({ mediaType }) => mediaType.endsWith("tar+gzip"));
  if (layer === undefined) throw new Error("its registry has no chart by that name");
  return { archive: get(`${base}/blobs/${layer.digest}`, login), digest: layer.digest };
}

/**
 * Downloads a chart, unless that was done before, and returns the directory with its archive.
 * Otherwise the provider would download the chart in every preview and update.
 *
 * @param root relative by default, because the path is an input of the release and must be the same
 *   on every machine.
 * @throws Error with the reason if the chart cannot be downloaded.
 */
export function keptChart(source: ChartSource, root = ".bramble/charts"): string {
  const repository = source.repository.replace(/\/+$/, "");
  const directory = join(root, sha256(repository).slice(0, 12));
  const file = join(directory, chartArchive(source));
  if (existsSync(file)) return directory;
  const download = repository.startsWith("oci://") ? fromRegistry : fromIndex;
  const { archive, digest } = download({ ...source, repository });
  if (digest && digest.replace("sha256:", "") !== sha256(archive))
    throw new Error("the download does not match its checksum");
  // Throws if the download is not an archive, such as the page of a proxy or a captive portal.
  gunzipSync(archive);
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(root, ".gitignore"), "*\n");
  writeFileSync(`${file}.${process.pid}`, archive, { flush: true });
  renameSync(`${file}.${process.pid}`, file);
  return directory;
}
