import { images } from '../limits.ts';
import { after, bash, healthcheck, type Part } from './container.ts';

const setup = `
cd /elk
send() { curl -sS --fail-with-body "$@"; echo; }
json='content-type: application/json'
send -X PUT -H "$json" -d @retention-policy.json http://elasticsearch:9200/_ilm/policy/holdfast-logs
send -X PUT -H "$json" -d @index-template.json http://elasticsearch:9200/_index_template/holdfast-logs
send -H 'kbn-xsrf: true' -F file=@kibana-dashboard.ndjson \\
  'http://kibana:5601/api/saved_objects/_import?overwrite=true'
`;

/** Compose cannot set a variable by profile, so the collector looks whether Logstash was started. */
export function withLogstash(command: readonly string[]): object {
  const script = `
if getent hosts logstash. > /dev/null; then export LOGSTASH_URL=http://logstash:8080; fi
exec ${command.join(' ')}
`;
  return {
    command: bash(script),
    depends_on: {
      ...after('completed_successfully', ['secrets']),
      logstash: { condition: 'service_started', required: false },
    },
  };
}

/** The profile `elk`. Elasticsearch has no authentication here, so only Kibana is published, on loopback. */
export function elkPart(): Part {
  const optional = () => ({ profiles: ['elk'], restart: 'unless-stopped' });
  const check = (url: string) => healthcheck(`curl -sf -o /dev/null "${url}"`);
  const containers = {
    elasticsearch: {
      image: images.elasticsearch,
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
      image: images.kibana,
      ...optional(),
      environment: { ELASTICSEARCH_HOSTS: 'http://elasticsearch:9200' },
      ports: ['127.0.0.1:5601:5601'],
      healthcheck: { ...check('http://localhost:5601/api/status'), start_period: '300s' },
      depends_on: after('healthy', ['elasticsearch']),
    },
    'elk-setup': {
      image: images.elasticsearch,
      ...optional(),
      restart: 'no',
      entrypoint: bash(setup),
      volumes: ['./deploy/elk:/elk:ro'],
      depends_on: after('healthy', ['kibana']),
    },
    logstash: {
      image: images.logstash,
      ...optional(),
      environment: { LS_JAVA_OPTS: '-Xms256m -Xmx256m' },
      volumes: ['./deploy/elk/logstash.conf:/usr/share/logstash/pipeline/logstash.conf:ro'],
      depends_on: after('completed_successfully', ['elk-setup']),
    },
  };
  return { fragments: {}, containers };
}
