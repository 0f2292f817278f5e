// What well-known programs do among the other apps of a project.
import { dataProgramOf } from "../../catalogue/databases";

/** A message broker pushes work to the apps that have connected to it. */
export const isBroker = (program: string): boolean =>
  /^(rabbitmq|nats|emqx|(eclipse-)?mosquitto)$/.test(program);

/** Caches, queues, search engines and converters answer calls, and call no app. */
export const isPassive = (program: string): boolean =>
  isBroker(program) ||
  dataProgramOf(program) === "redis" ||
  /^(memcached|(elastic|open|meili)search|typesense|solr|qdrant|tika|gotenberg|imaginary|clamav|ollama|immich-machine-learning)$/.test(
    program,
  );

export const isProxy = (program: string): boolean =>
  /^(nginx(-unprivileged)?|caddy|httpd|haproxy|traefik)$/.test(program);
