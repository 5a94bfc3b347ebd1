import { describe, it } from 'vitest';
import * as bytes from './disk-bytes.ts';
import * as locks from './disk-locks.ts';
import * as names from './disk-names.ts';
import * as room from './disk-space.ts';
import type { DiskStage } from './disk-stage.ts';
import { type MakeStage, withStage } from './stage.ts';

/** Registers the tests that every `Disk` must pass in the absence of crashes. */
export function diskAcceptance(name: string, make: MakeStage<DiskStage>): void {
  describe(`Disk: ${name}`, () => {
    describe('files and folders', () => {
      it('creates a folder and its missing parents', withStage(make, names.makesFolders));
      it('fails to create a folder where a file exists', withStage(make, names.refusesFolderOverFile));
      it('lists the entries of a folder', withStage(make, names.listsFolderEntries));
      it(
        'opens only existing files, and creates one on request',
        withStage(make, names.opensExistingFilesOnly),
      );
      it('refuses to open a folder as a file', withStage(make, names.refusesToOpenFolder));
      it('replaces an existing file atomically on rename', withStage(make, names.renamesAtomically));
      it('renames between folders and whole folders', withStage(make, names.renamesBetweenFolders));
      it('rejects invalid renames with the right error kind', withStage(make, names.refusesRenames));
      it('removes files and empty folders', withStage(make, names.removesFilesAndFolders));
      it('keeps a removed file usable while it is open', withStage(make, names.keepsRemovedFileUsable));
      it('syncs a folder', withStage(make, names.syncsFolder));
    });
    describe('file contents', () => {
      it(
        'reads back what was written, with short reads only at the end',
        withStage(make, bytes.readsWrittenBytes),
      );
      it('fills gaps with zeros', withStage(make, bytes.fillsGapsInFiles));
      it('shrinks and extends a file with truncate', withStage(make, bytes.truncatesFiles));
      it('keeps the contents when a file is reopened', withStage(make, bytes.keepsContentsOnReopen));
      it(
        'shares the contents between two handles of one file',
        withStage(make, bytes.sharesContentsBetweenHandles),
      );
      it('accepts zero-length writes and reads', withStage(make, bytes.acceptsZeroLength));
      it('writes megabytes', withStage(make, bytes.writesMegabytes));
      it('completes many concurrent writes and reads', withStage(make, bytes.handlesConcurrentOperations));
      it('syncs an empty, a written and a truncated file', withStage(make, bytes.syncsFiles));
      it('reads back writes made through a write-through handle', withStage(make, bytes.writesThrough));
      it('fails every operation on a closed file', withStage(make, bytes.failsOnClosedFile));
      it('closes after the operations in flight', withStage(make, bytes.closesAfterPendingOperations));
    });
    describe('a full disk', () => {
      it(
        'a full disk fails only the operations that need space',
        withStage(make, room.failsOnlyWhenSpaceIsNeeded),
      );
      it(
        'a full disk keeps all other data when a write fails',
        withStage(make, room.keepsOtherDataOnFailure),
      );
    });
    describe('locks', () => {
      it('a lock allows one holder at a time', withStage(make, locks.allowsOneLockHolder));
      it('locks are independent for different files', withStage(make, locks.locksFilesIndependently));
      it('locks fail with not-found in a missing folder', withStage(make, locks.failsInMissingFolder));
    });
  });
}
