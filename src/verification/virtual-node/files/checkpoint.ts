import fs from 'node:fs';
import { join } from 'node:path';
import { runInVirtualThread } from '../process.ts';

interface FolderContent {
  readonly folders: readonly string[];
  readonly files: ReadonlyMap<string, Buffer>;
}

function contentOf(root: string): FolderContent {
  const entries = fs.existsSync(root) ? fs.readdirSync(root, { recursive: true, withFileTypes: true }) : [];
  const pathOf = ({ parentPath, name }: fs.Dirent): string => join(parentPath, name);
  const files = entries.filter((entry) => entry.isFile()).map(pathOf);

  return {
    folders: entries.filter((entry) => entry.isDirectory()).map(pathOf),
    files: new Map(files.map((file) => [file, fs.readFileSync(file)])),
  };
}

function restore(root: string, saved: FolderContent): void {
  const current = contentOf(root);
  for (const path of [...current.files.keys()].filter((file) => !saved.files.has(file))) fs.rmSync(path);
  for (const path of current.folders.filter((folder) => saved.files.has(folder)))
    fs.rmSync(path, { recursive: true });

  for (const folder of saved.folders) fs.mkdirSync(folder, { recursive: true });
  for (const [file, bytes] of saved.files) {
    if (!current.files.get(file)?.equals(bytes)) fs.writeFileSync(file, bytes);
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
