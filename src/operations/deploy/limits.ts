export const deploymentDefaults = {
  /** The port in a deployment for a service that picks a free port under `holdfast up`. */
  port: 8080,
  cpu: 0.1,
  memoryMiB: 512,
  /**
   * The default volume size for a SQLite file or `{data}`, and for the collector, whose disk budget is 2 GiB
   * by default.
   */
  volumeGiB: 5,
  scaleFactor: 3,
  cpuTargetPercent: 70,
  /** Kubernetes stops routing to a pod some time after it sends SIGTERM. */
  drainDelayMs: 5_000,
  /** The longest that a service waits for its requests after SIGTERM, without HOLDFAST_DRAIN_TIMEOUT_MS. */
  drainWaitMaxS: 120,
  /** The time after that wait, for the closing of stores. */
  closingS: 15,
} as const;

/** The user in the image. */
export const containerUserId = 1000;

/** The tags of PostgreSQL and Redis follow their patch releases. Elastic publishes no such tags. */
export const containerImages = {
  postgres: 'postgres:17-bookworm',
  redis: 'redis:7.2-bookworm',
  elasticsearch: 'docker.elastic.co/elasticsearch/elasticsearch:8.19.4',
  logstash: 'docker.elastic.co/logstash/logstash:8.19.4',
  kibana: 'docker.elastic.co/kibana/kibana:8.19.4',
} as const;
