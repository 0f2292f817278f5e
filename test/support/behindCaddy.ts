import { compose } from "./appImport";

/**
 * A Compose project with a backend, and a Caddy that forwards to it and serves its uploads.
 *
 * @param volume what Caddy mounts: `files` is the backend's volume.
 */
export const behindCaddy = (environment: object, volume: string) => ({
  "compose.yaml": compose(
    {
      caddy: {
        image: "caddy:2.9.1",
        ports: ["80:80", "443:443"],
        volumes: ["./Caddyfile:/etc/caddy/Caddyfile:ro", volume],
      },
      backend: { image: "acme/backend:1.0.0", environment, volumes: ["files:/data"] },
    },
    { volumes: { files: {}, own: {} } },
  ),
  Caddyfile: `shop.acme.test {
  handle /uploads/* {
    file_server
  }
  reverse_proxy backend:8000
}
`,
});
