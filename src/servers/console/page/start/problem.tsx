import type { ReactNode } from 'react';
import { WithCommands } from './commands.tsx';

export function Problem({ text }: { readonly text: string | undefined }): ReactNode {
  if (text === undefined) return null;
  return (
    <p className="notice problem" role="alert">
      <WithCommands text={text} />
    </p>
  );
}
