import type { ProcessSpec } from '../../topology/index.ts';
import { containerImages } from '../limits.ts';
import { bashCommand, type ComposeFragment, healthcheck } from './container.ts';

/**
 * This script retries with curl instead of relying on a health check, whose failure would fail
 * `docker compose up`.
 */
const send = `cd /elk
send() { curl -sS --fail-with-body --retry 120 --retry-delay 5 --retry-all-errors "$@"; echo; }`;

const setUpElasticsearch = `${send}
json='content-type: application/json'
send -X PUT -H "$json" -d @retention-policy.json http://elasticsearch:9200/_ilm/policy/holdfast-logs
send -X PUT -H "$json" -d @index-template.json http://elasticsearch:9200/_index_template/holdfast-logs
`;

const setUpKibana = `${send}
send -H 'kbn-xsrf: true' -F file=@kibana-dashboard.ndjson \\
  'http://kibana:5601/api/saved_objects/_import?overwrite=true'
`;

/** Starts Logstash only once the index template exists, so that the first index is created with it. */
const startLogstash = `
until curl -sf -o /dev/null http://elasticsearch:9200/_index_template/holdfast-logs; do sleep 2; done
exec /usr/local/bin/docker-entrypoint
`;

/**
 * Returns the collector's variables for Logstash. Compose cannot set a variable by profile, so shipping
 * starts once the name `logstash` resolves.
 */
export function logstashVariables({ env, deploy }: ProcessSpec): Record<string, string> {
  const hasOwn = env.LOGSTASH_URL ?? deploy?.env?.LOGSTASH_URL ?? deploy?.secrets?.includes('LOGSTASH_URL');
  return hasOwn ? {} : { LOGSTASH_URL: 'http://logstash.:8080', LOGSTASH_OPTIONAL: 'true' };
}

/**
 * Returns the containers of the Compose profile `elk`. No other container depends on them, so their failure
 * stops nothing else. Elasticsearch has no authentication here, so only Kibana is published, on loopback.
 */
export function elkComposeFragment(): ComposeFragment {
  const optional = () => ({ profiles: ['elk'], restart: 'unless-stopped' });
  const check = (url: string) => healthcheck(`curl -sf -o /dev/null "${url}"`);
  const setup = (script: string) => ({
    image: containerImages.elasticsearch,
    ...optional(),
    restart: 'no',
    entrypoint: bashCommand(script),
    volumes: ['./deploy/elk:/elk:ro'],
  });
  const containers = {
    elasticsearch: {
      image: containerImages.elasticsearch,
      ...optional(),
      environment: {
        'discovery.type': 'single-node',
        'xpack.security.enabled': 'false',
        ES_JAVA_OPTS: '-Xms512m -Xmx512m',
      },
      volumes: ['elasticsearch:/usr/share/elasticsearch/data'],
      healthcheck: check('http://localhost:9200/_cluster/health?wait_for_status=yellow&timeout=2s'),
    },
    kibana: {
      image: containerImages.kibana,
      ...optional(),
      environment: { ELASTICSEARCH_HOSTS: 'http://elasticsearch:9200' },
      ports: ['127.0.0.1:5601:5601'],
      healthcheck: { ...check('http://localhost:5601/api/status'), start_period: '300s' },
    },
    'elk-setup': setup(setUpElasticsearch),
    'kibana-setup': setup(setUpKibana),
    logstash: {
      image: containerImages.logstash,
      ...optional(),
      entrypoint: bashCommand(startLogstash),
      // Logstash's queue is kept on disk, because the collector does not resend what Logstash has accepted.
      // What Elasticsearch refuses goes to the dead letter queue, in the same volume.
      environment: {
        LS_JAVA_OPTS: '-Xms256m -Xmx256m',
        QUEUE_TYPE: 'persisted',
        DEAD_LETTER_QUEUE_ENABLE: 'true',
      },
      volumes: [
        './deploy/elk/logstash.conf:/usr/share/logstash/pipeline/logstash.conf:ro',
        'logstash:/usr/share/logstash/data',
      ],
    },
  };
  return { fragments: {}, containers };
}
