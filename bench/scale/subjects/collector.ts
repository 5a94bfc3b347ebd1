import { randomBytes } from 'node:crypto';
import { ServiceProcess } from 'holdfast/service/testing';
import { elapsedMsOf, listOf, type Subject, temporaryFolder } from '../subject.ts';

const batchSize = 500;
const json = { 'content-type': 'application/json' };

/** Only the first record is of this user. */
const rareUser = 'ada';

const attributesOf = (values: Readonly<Record<string, string>>): object[] =>
  Object.entries(values).map(([key, stringValue]) => ({ key, value: { stringValue } }));

const resource = { attributes: attributesOf({ 'service.name': 'shop', 'service.instance.id': 'shop-1' }) };
const fieldsOf = (user: string): object[] => attributesOf({ 'http.route': '/orders/:id', 'user.id': user });
const unixNanoOf = (timeMs: number): string => `${timeMs}000000`;

/** Each returns an OTLP request in JSON, with a record for each user. */
const requests = {
  logs(users: readonly string[]): object {
    const logRecords = users.map((user) => ({
      timeUnixNano: unixNanoOf(Date.now()),
      body: { stringValue: `order of ${user} paid` },
      attributes: fieldsOf(user),
    }));
    return { resourceLogs: [{ resource, scopeLogs: [{ logRecords }] }] };
  },
  traces(users: readonly string[]): object {
    const spans = users.map((user) => ({
      traceId: randomBytes(16).toString('hex'),
      spanId: randomBytes(8).toString('hex'),
      name: 'GET /orders/:id',
      startTimeUnixNano: unixNanoOf(Date.now() - 5),
      endTimeUnixNano: unixNanoOf(Date.now()),
      attributes: fieldsOf(user),
    }));
    return { resourceSpans: [{ resource, scopeSpans: [{ spans }] }] };
  },
};

/** The query must find the oldest record, and only that. */
function subjectOf(name: string, signal: keyof typeof requests, target: string): Subject {
  const prepare: Subject['prepare'] = async (size, cleanup) => {
    const env = { HOLDFAST_DATA: temporaryFolder(cleanup) };
    const collector = await new ServiceProcess('src/servers/collector/main.ts', { env }).start();
    cleanup.defer(async () => void (await collector.stop()));

    for (let sent = 0; sent < size; sent += batchSize) {
      const users = listOf(batchSize, (index) => (sent + index === 0 ? rareUser : `user${index}`));
      const { status, text } = await collector.ask('POST', `/v1/${signal}`, requests[signal](users), json);
      if (status !== 200) throw new Error(`The collector refused a batch: ${text}`);
    }

    return () =>
      elapsedMsOf(async () => {
        const { body, text } = await collector.ask('GET', target);
        const { records, traces, total } = body as {
          records?: unknown[];
          traces?: unknown[];
          total?: number;
        };
        if ((total ?? (records ?? traces)?.length) !== 1) throw new Error(`${target} gave ${text}`);
      });
  };
  return { name, unit: signal, sizes: [5_000, 50_000], prepare };
}

export const collectorSubjects: readonly Subject[] = [
  subjectOf('a search of traces by field', 'traces', `/v1/traces?field=user.id=${rareUser}`),
  subjectOf('a search of logs by field', 'logs', `/v1/logs?field=user.id=${rareUser}`),
  subjectOf('a count of logs by words', 'logs', `/v1/logs/counts?text=paid+${rareUser}`),
];
