/** Decides whose fault a refusal of the bulk API is. Only a line's own fault may drop it. */

import type { LogDocument } from '../query/document.ts';
import type { LogShippingOutcome } from './destination.ts';

export interface BulkEntry {
  readonly document: LogDocument;
  readonly index: string;
}

export interface BulkResult {
  readonly status: number;
  readonly error?: {
    readonly type?: string;
    readonly reason?: string;
    /** Names the processor of an ingest pipeline that has failed on the document. */
    readonly header?: { readonly processor_type?: unknown };
  };
}

/** `isIndexRefusing` says that another index may accept the line. */
type BulkOutcome = LogShippingOutcome & { readonly isIndexRefusing?: boolean };

/** Returns the outcome of each entry of one request. */
export function bulkOutcomesOf(
  entries: readonly BulkEntry[],
  results: readonly BulkResult[],
): BulkOutcome[] {
  const workingIndexes = new Set(
    results.flatMap((result, at) => (isStored(result) ? entries[at]?.index : [])),
  );

  return results.map((result, at): BulkOutcome => {
    if (isStored(result)) return { kind: 'stored' };

    const { status, error } = result;
    const why = `${status} ${error?.type}: ${error?.reason?.slice(0, 200)}`;
    const isSingledOut =
      error?.type === 'illegal_argument_exception' && workingIndexes.has(entries[at]?.index);
    if (status === 400 && (isSingledOut || blamesDocument(result))) return { kind: 'rejected', why };

    const isBusy = status >= 500 || (status === 429 && error?.type !== 'cluster_block_exception');
    return { kind: 'delayed', why, isIndexRefusing: !isBusy };
  });
}

/** 409 means that an earlier attempt has stored the document. */
const isStored = ({ status }: BulkResult): boolean => status < 300 || status === 409;

/**
 * An `illegal_argument_exception` may also be a missing pipeline or a limit of shards, so its reason decides.
 * A mapping that cannot be parsed is the index template's fault.
 */
function blamesDocument({ error: { type = '', reason = '', header } = {} }: BulkResult): boolean {
  if (/^failed to parse mapping/i.test(reason)) return false;
  if (/parsing|mapp/.test(type) || header?.processor_type !== undefined) return true;
  return /total fields|mapping depth|immense term|(mapper|field) \[/.test(reason);
}
