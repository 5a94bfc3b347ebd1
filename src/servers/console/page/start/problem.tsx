import type { ReactNode } from 'react';

export function Problem({ text }: { readonly text: string | undefined }): ReactNode {
  if (text === undefined) return null;
  return (
    <p className="notice problem" role="alert">
      {text}
    </p>
  );
}
