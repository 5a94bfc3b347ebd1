import fs from 'node:fs';
import { join } from 'node:path';
import { runInVirtualThread } from '../process.ts';

interface FolderContent {
  readonly folders: readonly string[];
  readonly files: ReadonlyMap<string, Buffer>;
}

function pathsIn(root: string): { folders: string[]; files: string[] } {
  const entries = fs.existsSync(root) ? fs.readdirSync(root, { recursive: true, withFileTypes: true }) : [];
  const pathOf = ({ parentPath, name }: fs.Dirent): string => join(parentPath, name);

  return {
    folders: entries.filter((entry) => entry.isDirectory()).map(pathOf),
    files: entries.filter((entry) => entry.isFile()).map(pathOf),
  };
}

function contentOf(root: string): FolderContent {
  const { folders, files } = pathsIn(root);
  return { folders, files: new Map(files.map((file) => [file, fs.readFileSync(file)])) };
}

function restore(root: string, saved: FolderContent): void {
  const current = pathsIn(root);
  for (const path of current.files.filter((file) => !saved.files.has(file))) fs.rmSync(path);
  for (const path of current.folders.filter((folder) => saved.files.has(folder)))
    fs.rmSync(path, { recursive: true });

  for (const folder of saved.folders) fs.mkdirSync(folder, { recursive: true });
  for (const [file, bytes] of saved.files) {
    const isUnchanged = fs.existsSync(file) && fs.readFileSync(file).equals(bytes);
    if (!isUnchanged) fs.writeFileSync(file, bytes);
  }
}

/**
 * Returns the function that puts back the files that a scratch folder has now. New folders stay, because a
 * running program may remember that it has made them.
 */
export function checkpointScratchFiles(scratchFolder: string): () => void {
  const saved = runInVirtualThread(undefined, () => contentOf(scratchFolder));
  return () => runInVirtualThread(undefined, () => restore(scratchFolder, saved));
}
