import type { Disk } from 'holdfast/host';

/** Removes the files of a folder, like an operator who moves it away. Failures are ignored. */
export function removeFilesInFolder(disk: Disk, folder: string, done: () => void): void {
  disk.list(folder, (listed) => {
    const names = listed.ok ? [...listed.value] : [];
    const next = (): void => {
      const name = names.pop();
      if (name === undefined) disk.syncDirectory(folder, () => done());
      else disk.remove(`${folder}/${name}`, next);
    };
    next();
  });
}
