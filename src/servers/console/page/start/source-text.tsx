import type { ReactNode } from 'react';

interface SourceTextProps {
  readonly text: string;
  /** The text whose line is pointed out. */
  readonly marked?: string | undefined;
}

const isComment = (line: string): boolean => /^\s*(\/\/|\/\*|\*)/.test(line);

/** A source file with line numbers. */
export function SourceText({ text, marked }: SourceTextProps): ReactNode {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll it.
    <pre className="source" tabIndex={0}>
      {[...text.trimEnd().split('\n').entries()].map(([index, line]) => (
        <span
          key={index}
          data-comment={isComment(line)}
          data-marked={marked !== undefined && line.includes(marked)}
        >
          {line}
          {'\n'}
        </span>
      ))}
    </pre>
  );
}
