import { type ByteReader, ByteWriter, MalformedBytes } from '../../foundation/std/index.ts';
import type { LogEntry, Seat } from './core/raft/entry.ts';
import { limits } from './limits.ts';
import { readLogVersion } from './version.ts';

/**
 * The encoding of entries, shared by the journal and by messages so that each entry is encoded once. An entry
 * starts with `kind term`. A command continues with `request length command`, and a membership entry with
 * `count (id address isVoter)*`. The entry that proposes the log's id is a membership entry followed by that
 * id. One that raises the log's version is followed by that version, and by an id if it proposes one too.
 * Numbers are LEB128, and strings are UTF-8 with their length. This is version 1 of the encoding; a change
 * needs a new kind or version, and a way to read the old one.
 */
export const wireVersion = 1;

const kinds = { empty: 1, command: 2, members: 3, identity: 4, version: 5 } as const;

/**
 * Entries live as long as the log keeps them, so they use a dedicated writer whose buffers hold no
 * short-lived data.
 */
const writer = new ByteWriter();

export function noOpRaftEntry(term: number): LogEntry {
  writer.u8(kinds.empty);
  writer.varint(term);
  return { kind: 'empty', term, encoded: writer.take() };
}

/** The command's bytes are copied. */
export function commandRaftEntry(term: number, command: Uint8Array, request: string): LogEntry {
  writer.u8(kinds.command);
  writer.varint(term);
  writer.text(request);
  writer.varint(command.byteLength);
  writer.bytes(command);
  const encoded = writer.take();
  return { kind: 'command', term, request, commandBytes: command.byteLength, encoded };
}

export function membershipRaftEntry(term: number, seats: readonly Seat[]): LogEntry {
  writer.u8(kinds.members);
  writer.varint(term);
  writeMembership(writer, seats);
  return { kind: 'members', term, seats, encoded: writer.take() };
}

export function identityRaftEntry(term: number, seats: readonly Seat[], logId: number): LogEntry {
  writer.u8(kinds.identity);
  writer.varint(term);
  writeMembership(writer, seats);
  writer.varint(logId);
  return { kind: 'members', term, seats, logId, encoded: writer.take() };
}

export function versionRaftEntry(
  term: number,
  seats: readonly Seat[],
  version: number,
  logId: number | undefined,
): LogEntry {
  writer.u8(kinds.version);
  writer.varint(term);
  writeMembership(writer, seats);
  writer.varint(version);
  writer.u8(logId === undefined ? 0 : 1);
  if (logId !== undefined) writer.varint(logId);
  return {
    kind: 'members',
    term,
    seats,
    version,
    ...(logId !== undefined && { logId }),
    encoded: writer.take(),
  };
}

export function readLogId(reader: ByteReader): number {
  const logId = reader.varint();
  if (logId < 1 || logId > limits.logIdMax) throw new MalformedBytes(`${logId} is not the id of a log.`);
  return logId;
}

/** The returned entry shares memory with the reader's bytes. */
export function readRaftEntry(reader: ByteReader): LogEntry {
  const start = reader.position;
  const kind = reader.u8();
  const term = reader.varint();
  switch (kind) {
    case kinds.empty:
      return { kind: 'empty', term, encoded: reader.since(start) };
    case kinds.command: {
      const request = reader.text();
      const commandBytes = reader.varint();
      reader.skip(commandBytes);
      return { kind: 'command', term, request, commandBytes, encoded: reader.since(start) };
    }
    case kinds.members: {
      const seats = readMembership(reader);
      return { kind: 'members', term, seats, encoded: reader.since(start) };
    }
    case kinds.identity: {
      const seats = readMembership(reader);
      const logId = readLogId(reader);
      return { kind: 'members', term, seats, logId, encoded: reader.since(start) };
    }
    case kinds.version: {
      const seats = readMembership(reader);
      const version = readLogVersion(reader);
      const identity = reader.u8() === 1 ? { logId: readLogId(reader) } : {};
      return { kind: 'members', term, seats, version, ...identity, encoded: reader.since(start) };
    }
    default:
      throw new MalformedBytes(`There is no kind ${kind} of entry.`);
  }
}

/** Reads all remaining entries. */
export function readRaftEntries(reader: ByteReader): LogEntry[] {
  const entries: LogEntry[] = [];
  while (!reader.done) entries.push(readRaftEntry(reader));
  return entries;
}

export function writeMembership(to: ByteWriter, seats: readonly Seat[]): void {
  to.varint(seats.length);
  for (const { id, address, isVoter } of seats) {
    to.varint(id);
    to.text(address);
    to.u8(isVoter ? 1 : 0);
  }
}

export function readMembership(reader: ByteReader): Seat[] {
  const count = reader.count(3);
  if (count > limits.membersMax) throw new MalformedBytes('There are too many members.');
  return Array.from({ length: count }, () => ({
    id: reader.varint(),
    address: reader.text(),
    isVoter: reader.u8() === 1,
  }));
}
