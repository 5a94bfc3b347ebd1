import { readFile } from 'node:fs/promises';
import type { Clock } from '../../../foundation/host/index.ts';
import { HoldfastError, must } from '../../../foundation/std/index.ts';
import type { Logger } from '../../../foundation/telemetry/index.ts';
import { type BulkEntry, type BulkResult, bulkOutcomesOf } from './bulk-outcomes.ts';
import {
  type LogDocumentSender,
  type LogShippingDestination,
  requireLogShippingSuccess,
} from './destination.ts';

const name = 'holdfast-logs';

/** In its compatibility mode, OpenSearch names no distribution. Its tagline still names it. */
const openSearchMark = /"distribution"\s*:\s*"opensearch"|"tagline"\s*:\s*"The OpenSearch Project/;

/**
 * Sends to the bulk API of Elasticsearch or OpenSearch, after installing the index template and the retention
 * policy.
 */
export function elasticsearchSender(
  destination: LogShippingDestination,
  log: Logger,
  clock: Clock,
): LogDocumentSender {
  let isPrepared = false;

  const sendBulk = async (entries: readonly BulkEntry[]): Promise<BulkResult[]> => {
    if (!isPrepared) await prepare(destination, log);
    // If the request fails, install the index template and the retention policy again, because the next
    // connection may reach a new cluster.
    isPrepared = false;
    const body = entries.map(bulkLines).join('');
    const path = '/_bulk?filter_path=items.*.status,items.*.error';
    const reply = await destination.request('POST', path, body, 'application/x-ndjson');
    // With wrong credentials, nothing can have been installed.
    isPrepared = reply.status !== 401;
    requireLogShippingSuccess(reply);

    const { items } = JSON.parse(reply.text) as { readonly items?: readonly { create?: BulkResult }[] };
    if (items?.length === entries.length) return items.map(({ create }) => create ?? { status: 500 });
    throw new HoldfastError('unavailable', 'The response is not that of the bulk API. Check the URL.');
  };

  return async (documents) => {
    // A document id is unique only within an index, so the index is chosen by the log record's own
    // timestamp, which stays the same on a retry.
    const entries = documents.map((document) => ({ document, index: indexOf(document['@timestamp']) }));
    const outcomes = bulkOutcomesOf(entries, await sendBulk(entries));

    // An old index may be read-only or closed for good, and its lines would hold up all later ones.
    const today = indexOf(new Date(clock.wallMs()).toISOString());
    const moved = entries
      .map((entry, position) => ({ ...entry, position }))
      .filter(({ index, position }) => index !== today && outcomes[position]?.isIndexRefusing)
      .map((entry) => ({ ...entry, index: today }));
    if (moved.length === 0) return outcomes;

    for (const [at, outcome] of bulkOutcomesOf(moved, await sendBulk(moved)).entries())
      outcomes[must(moved[at], 'a moved line').position] = outcome;
    return outcomes;
  };
}

const indexOf = (timestamp: string): string => `${name}-${timestamp.slice(0, 10).replaceAll('-', '.')}`;

function bulkLines({ document, index }: BulkEntry): string {
  const action = { create: { _index: index, _id: document.event.id } };
  return `${JSON.stringify(action)}\n${JSON.stringify(document)}\n`;
}

const shipped = async (file: string) =>
  JSON.parse(await readFile(new URL(`../../../../deploy/elk/${file}`, import.meta.url), 'utf8'));

/**
 * Installs the index template and the retention policy if they are missing, and leaves an operator's own
 * versions alone.
 */
async function prepare(destination: LogShippingDestination, log: Logger): Promise<void> {
  // A wrong password fails here. 403 means that the credentials are right, and may only write.
  const root = await destination.request('GET', '/');
  if (root.status !== 403) requireLogShippingSuccess(root);

  const install = async (path: string, body: object): Promise<boolean> => {
    let reply = await destination.request('GET', path);
    if (reply.status === 404) reply = await destination.request('PUT', path, JSON.stringify(body));
    // 409 means that another collector created it first.
    if (reply.status < 300 || reply.status === 409) return true;
    if (reply.status >= 500 || reply.status === 429) requireLogShippingSuccess(reply);
    // A refusal is only a warning, because write-only credentials are enough for shipping. That includes 401,
    // with which Amazon's service responds to every path that it does not offer.
    log.warn({
      error: `${path} was not installed (${reply.status} ${reply.text.slice(0, 200)}): install it by hand.`,
    });
    return false;
  };
  const [policy, template] = await Promise.all(
    ['retention-policy.json', 'index-template.json'].map(shipped),
  );
  const isOpenSearch = openSearchMark.test(root.text);
  if (isOpenSearch)
    await install(`/_plugins/_ism/policies/${name}`, statePolicy(policy.policy.phases.delete.min_age));
  if (isOpenSearch || !(await install(`/_ilm/policy/${name}`, policy)))
    delete template.template.settings['index.lifecycle.name'];
  await install(`/_index_template/${name}`, template);
}

/** The retention policy for OpenSearch, whose Index State Management replaces lifecycle policies. */
const statePolicy = (age: string) => ({
  policy: {
    description: `Deletes each daily index of Holdfast's logs after ${age}.`,
    default_state: 'hot',
    states: [
      {
        name: 'hot',
        actions: [],
        transitions: [{ state_name: 'delete', conditions: { min_index_age: age } }],
      },
      { name: 'delete', actions: [{ delete: {} }], transitions: [] },
    ],
    ism_template: [{ index_patterns: [`${name}-*`], priority: 200 }],
  },
});
