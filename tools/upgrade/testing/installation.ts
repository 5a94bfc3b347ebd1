import { execFileSync } from 'node:child_process';
import { rmSync, symlinkSync } from 'node:fs';
import { onTestFinished } from 'vitest';
import { currentCheckoutPath } from '../../../systems/barbershop/testing/release.ts';
import { CheckoutCopy } from '../../start/testing/checkout-copy.ts';

/** A link to one of two releases. A process keeps the release that the link named at its start. */
export interface Installation {
  readonly root: string;
  upgrade(): void;
  goBack(): void;
}

/** Installs a system's sources as of an earlier commit, for the running test. Needs git history. */
export function installRelease(commit: string, systemFolder: string): Installation {
  const released = new CheckoutCopy();
  onTestFinished(() => released.close());
  released.removeSources();
  const archive = ['archive', '--output', released.path('release.tar'), commit];
  execFileSync('git', [...archive, 'src', systemFolder, 'package.json'], { cwd: currentCheckoutPath });
  execFileSync('tar', ['-xf', 'release.tar'], { cwd: released.folder });

  const root = released.path('installed');
  const install = (checkout: string): void => {
    rmSync(root, { force: true });
    symlinkSync(checkout, root);
  };
  install(released.folder);
  return { root, upgrade: () => install(currentCheckoutPath), goBack: () => install(released.folder) };
}
