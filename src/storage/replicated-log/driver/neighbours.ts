import { basename, dirname, join } from 'node:path';
import type { Disk, DiskFailure, Done } from '../../../foundation/host/index.ts';
import { MalformedBytes } from '../../../foundation/std/index.ts';
import { type JournalBeginning, peekJournal } from '../../journal/index.ts';
import { decodeRaftJournalRecord, decodeRaftSnapshotChunk } from '../records.ts';

interface NumberedFolder {
  readonly path: string;
  readonly id: number;
}

/**
 * Finds a log that a replica may have left behind under another id. If the replica's folder is named after
 * its id, as `replica-4` is, that is a folder such as `replica-1` with a vote or an entry of replica 1.
 */
export function findNeighbouringLog(
  disk: Disk,
  folder: string,
  id: number,
  done: Done<string | undefined>,
): void {
  const name = basename(folder);
  if (!name.endsWith(`-${id}`)) {
    done({ ok: true, value: undefined });
    return;
  }

  const parent = dirname(folder);
  const prefix = name.slice(0, -String(id).length);
  disk.list(parent, (listed) => {
    if (!listed.ok) {
      done(listed);
      return;
    }

    const neighbours = listed.value
      .filter((other) => other !== name && other.startsWith(prefix))
      .map((other) => ({ path: join(parent, other), id: Number(other.slice(prefix.length)) }))
      .filter((other) => Number.isInteger(other.id));
    findFirstLog(disk, neighbours, done);
  });
}

function findFirstLog(
  disk: Disk,
  [folder, ...rest]: readonly NumberedFolder[],
  done: Done<string | undefined>,
): void {
  if (folder === undefined) {
    done({ ok: true, value: undefined });
    return;
  }

  peekJournal(disk, `${folder.path}/log`, (peeked) => {
    if (peeked.ok && isLogOf(folder.id, peeked.value)) done({ ok: true, value: folder.path });
    else if (peeked.ok || isAbsence(peeked.failure)) findFirstLog(disk, rest, done);
    else done(peeked);
  });
}

function isAbsence({ kind }: DiskFailure): boolean {
  return kind === 'not-found' || kind === 'not-a-directory';
}

/** Folders such as `shard-1` and `shard-2` may hold different logs, so the journal must name that owner. */
function isLogOf(id: number, { isSnapshot, payloads }: JournalBeginning): boolean {
  try {
    if (isSnapshot) {
      const [chunk] = payloads.slice(0, 1).map(decodeRaftSnapshotChunk);
      return chunk?.kind === 'head' && chunk.head.id === id;
    }

    const records = payloads.map(decodeRaftJournalRecord);
    const isOwn = records.some((record) => record.kind === 'owner' && record.id === id);
    return isOwn && records.some(({ kind }) => kind === 'ballot' || kind === 'entries');
  } catch (error) {
    if (!(error instanceof MalformedBytes)) throw error;
    // A damaged journal may hold a log too.
    return true;
  }
}
