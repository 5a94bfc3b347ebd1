import { limits } from './limits.ts';

/** The names of a journal's files in its folder. */
export const lockFileName = 'lock';

export function segmentFileName(number: number): string {
  return `${digits(number)}.segment`;
}

export function snapshotFileName(position: number): string {
  return `${digits(position)}.snapshot`;
}

export function temporarySnapshotFileName(position: number): string {
  return `${snapshotFileName(position)}.tmp`;
}

/** The quarantine file for a file's damaged bytes. `turn` numbers the incident, which may span files. */
export function quarantineFileName(name: string, turn: number): string {
  return `${name}.damaged-${turn}`;
}

export interface JournalFileListing {
  /** The numbers of the segments, in order. */
  readonly segments: readonly number[];
  /** The positions of the snapshots, in order. */
  readonly snapshots: readonly number[];
  readonly temporaries: readonly string[];
  readonly asides: readonly { readonly name: string; readonly turn: number }[];
  /** Higher than the number of any segment, including quarantined ones, so that numbers are never reused. */
  readonly nextNumber: number;
}

/** Parses the file names of a folder. Unknown names are ignored. */
export function parseJournalFileNames(names: readonly string[]): JournalFileListing {
  const segments: number[] = [];
  const snapshots: number[] = [];
  const temporaries: string[] = [];
  const asides: { name: string; turn: number }[] = [];
  let highest = 0;
  for (const name of names) {
    const [, number, kind, rest = ''] =
      /^(\d{16})\.(segment|snapshot)(|\.tmp|\.damaged-\d+)$/.exec(name) ?? [];
    if (number === undefined) continue;
    if (kind === 'segment') highest = Math.max(highest, Number(number));
    if (rest === '.tmp') temporaries.push(name);
    else if (rest !== '') asides.push({ name, turn: Number(rest.slice('.damaged-'.length)) });
    else if (kind === 'segment') segments.push(Number(number));
    else snapshots.push(Number(number));
  }
  const ascending = (one: number, other: number): number => one - other;
  segments.sort(ascending);
  snapshots.sort(ascending);
  return { segments, snapshots, temporaries, asides, nextNumber: highest + 1 };
}

/** Returns the number of the next damage incident, and the quarantine files that are too old to keep. */
export function planQuarantineFileRotation(asides: JournalFileListing['asides']): {
  readonly turn: number;
  readonly tooOld: string[];
} {
  const turns = [...new Set(asides.map((quarantine) => quarantine.turn))].sort((one, other) => other - one);
  const kept = new Set(turns.slice(0, limits.damagesKeptMax - 1));
  const tooOld = asides
    .filter((quarantine) => !kept.has(quarantine.turn))
    .map((quarantine) => quarantine.name);
  return { turn: (turns[0] ?? 0) + 1, tooOld };
}

function digits(number: number): string {
  return String(number).padStart(16, '0');
}
