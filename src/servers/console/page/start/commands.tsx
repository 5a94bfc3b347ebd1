import { createContext, type ReactNode, use } from 'react';
import type { FrontPageOverview } from '../../showcase/wire.ts';

export const PackageManagerContext = createContext<FrontPageOverview['packageManager']>('npm');

/** Shows a text, with its commands for the project's package manager. A project of pnpm may refuse npm. */
export function WithCommands({ text }: { readonly text: string }): ReactNode {
  if (use(PackageManagerContext) === 'npm') return text;

  return text
    .replaceAll('npx holdfast', 'pnpm holdfast')
    .replaceAll(/\bnpm start( --(?= ))?/g, 'pnpm holdfast up');
}

/** `text` is the command for npm. */
export function Command({ text }: { readonly text: string }): ReactNode {
  return (
    <code>
      <WithCommands text={text} />
    </code>
  );
}
