import { describe, it } from 'vitest';
import * as bytes from './disk-bytes.ts';
import * as locks from './disk-locks.ts';
import * as names from './disk-names.ts';
import * as room from './disk-space.ts';
import type { DiskStage } from './disk-stage.ts';
import { type MakeStage, withTestEnvironment } from './stage.ts';

/** Registers the tests that every `Disk` must pass in the absence of crashes. */
export function diskAcceptance(name: string, make: MakeStage<DiskStage>): void {
  describe(`Disk: ${name}`, () => {
    describe('files and folders', () => {
      it('creates a folder and its missing parents', withTestEnvironment(make, names.testFolderCreation));
      it(
        'fails to create a folder where a file exists',
        withTestEnvironment(make, names.testFolderOverFileFails),
      );
      it('lists the entries of a folder', withTestEnvironment(make, names.testFolderListing));
      it(
        'opens only existing files, and creates one on request',
        withTestEnvironment(make, names.testOpenRequiresExistingFile),
      );
      it('refuses to open a folder as a file', withTestEnvironment(make, names.testOpeningFolderFails));
      it(
        'replaces an existing file atomically on rename',
        withTestEnvironment(make, names.testAtomicFileRename),
      );
      it(
        'renames between folders and whole folders',
        withTestEnvironment(make, names.testRenameBetweenFolders),
      );
      it(
        'rejects invalid renames with the right error kind',
        withTestEnvironment(make, names.testInvalidRenamesFail),
      );
      it('removes files and empty folders', withTestEnvironment(make, names.testFileAndFolderRemoval));
      it(
        'keeps a removed file usable while it is open',
        withTestEnvironment(make, names.testRemovedFileStaysUsable),
      );
      it('syncs a folder', withTestEnvironment(make, names.testFolderSync));
    });
    describe('file contents', () => {
      it(
        'reads back what was written, with short reads only at the end',
        withTestEnvironment(make, bytes.testFileReadsWrittenBytes),
      );
      it('fills gaps with zeros', withTestEnvironment(make, bytes.testFileGapsAreFilled));
      it('shrinks and extends a file with truncate', withTestEnvironment(make, bytes.testFileTruncation));
      it(
        'keeps the contents when a file is reopened',
        withTestEnvironment(make, bytes.testFileContentsAfterReopen),
      );
      it(
        'shares the contents between two handles of one file',
        withTestEnvironment(make, bytes.testFileHandlesShareContents),
      );
      it('accepts zero-length writes and reads', withTestEnvironment(make, bytes.testZeroLengthFileIo));
      it('writes megabytes', withTestEnvironment(make, bytes.testLargeFileWrite));
      it(
        'completes many concurrent writes and reads',
        withTestEnvironment(make, bytes.testConcurrentFileOperations),
      );
      it('syncs an empty, a written and a truncated file', withTestEnvironment(make, bytes.testFileSync));
      it(
        'reads back writes made through a write-through handle',
        withTestEnvironment(make, bytes.testWriteThroughFile),
      );
      it('fails every operation on a closed file', withTestEnvironment(make, bytes.testClosedFileErrors));
      it(
        'closes after the operations in flight',
        withTestEnvironment(make, bytes.testFileCloseAwaitsPendingIo),
      );
    });
    describe('a full disk', () => {
      it(
        'a full disk fails only the operations that need space',
        withTestEnvironment(make, room.testDiskFullFailures),
      );
      it(
        'a full disk keeps all other data when a write fails',
        withTestEnvironment(make, room.testDiskFailureKeepsOtherData),
      );
    });
    describe('locks', () => {
      it('a lock allows one holder at a time', withTestEnvironment(make, locks.testFileLockIsExclusive));
      it(
        'locks are independent for different files',
        withTestEnvironment(make, locks.testFileLocksAreIndependent),
      );
      it(
        'locks fail with not-found in a missing folder',
        withTestEnvironment(make, locks.testFileLockInMissingFolder),
      );
    });
  });
}
