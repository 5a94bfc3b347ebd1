import type { ReactNode } from 'react';
import type { ReplayEntry } from '../../showcase/wire.ts';
import { gistOf, type ReplayRow } from './replay-rows.ts';

const namedRepeatsMax = 2;

function describeFate({ fate, label, to }: ReplayEntry): string | undefined {
  const message = `message “${label}”`;
  if (fate === 'lost') return `The ${message} never arrived at ${to}.`;
  if (fate === 'unknown') return `The record does not show whether the ${message} arrived.`;
  return fate === 'in-flight' ? `The ${message} has not arrived yet.` : undefined;
}

export function RowSentence({ row }: { readonly row: ReplayRow }): ReactNode {
  if (row.kind === 'entry') return <EntrySentence entry={row.entry} />;
  if (row.kind === 'fold') {
    return row.foldedAs === 'repeats' ? describeRepeats(row.entries) : describeExcess(row.entries);
  }
  return row.kind === 'start' ? 'This is the starting point.' : 'This is how the step ended.';
}

function EntrySentence({ entry }: { readonly entry: ReplayEntry }): ReactNode {
  const fate = describeFate(entry);
  return (
    <>
      {entry.isKey && <b className="key">★ Key row: </b>}
      {entry.sentence} {fate && <b className="fate">{fate}</b>}
    </>
  );
}

function describeExcess(entries: readonly ReplayEntry[]): string {
  return `${entries.length} rows are folded here. The last one: ${entries.at(-1)?.sentence}`;
}

function describeRepeats(entries: readonly ReplayEntry[]): string {
  const repeats = [...Map.groupBy(entries, gistOf)].toSorted(([, a], [, b]) => b.length - a.length);
  if (repeats.length === 1) return `${entries.length} more times: ${repeats[0]?.[0]}`;

  const named = repeats.slice(0, namedRepeatsMax).map(([gist, { length }]) => `${length} × ${gist}`);
  const lead = repeats.length > namedRepeatsMax ? 'repeats, such as' : 'repeats';
  return `${entries.length} ${lead}: ${named.join(' ')}`;
}
