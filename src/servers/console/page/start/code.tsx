import type { ReactNode } from 'react';
import type { CodeView, SourceFileView } from '../../showcase/wire.ts';
import { useConsoleFetch } from '../live/use-response.ts';
import { Command } from './commands.tsx';
import { Problem } from './problem.tsx';
import { revealWithin } from './reveal.ts';
import { SourceText } from './source-text.tsx';

/** The files that hold an experiment's idea, and one change to try. */
export function CodeSection({ sessionId }: { readonly sessionId: string }): ReactNode {
  const { data: code, trouble } = useConsoleFetch<CodeView>(`/api/experiments/${sessionId}/code`);

  return (
    <section className="card code" id="code" aria-labelledby="code-heading">
      <h2 id="code-heading">The code</h2>
      <Problem text={trouble} />
      {code?.files.map((file, index) => (
        <SourceFile
          key={file.path}
          file={file}
          isOpen={index === 0}
          marked={file.path === code.change.path ? code.change.from : file.marked}
        />
      ))}
      {code && <Change change={code.change} />}
    </section>
  );
}

interface SourceFileProps {
  readonly file: SourceFileView;
  readonly isOpen: boolean;
  /** The text whose line is pointed out. */
  readonly marked: string | undefined;
}

function SourceFile({ file, isOpen, marked }: SourceFileProps): ReactNode {
  return (
    <details
      open={isOpen}
      onToggle={({ currentTarget }) =>
        revealWithin(currentTarget.querySelector('pre'), '[data-marked="true"]')
      }
    >
      <summary>
        <code>{file.path}</code>: {file.summary}
      </summary>
      <SourceText text={file.text} marked={marked} />
    </details>
  );
}

function Change({ change }: Pick<CodeView, 'change'>): ReactNode {
  const restart = <Command text={`npx holdfast restart ${change.restart}`} />;
  return (
    <>
      <h3>One change to try</h3>
      <ol className="change">
        <li>
          In <code>{change.path}</code>, change the marked line:
          <del>{change.from}</del>
          <ins>{change.to}</ins>
        </li>
        <li>
          Run {restart}, or start with <Command text="npm start -- --watch" />, which restarts what an edit
          affects.
        </li>
        <li>Run the steps again. {change.effect}</li>
        <li>
          To undo it, put the line back, or run <code>git restore {change.path}</code> in a clone, and
          restart again.{' '}
          {change.damagesData ? 'The wrong data stays. To reset it' : 'To reset the data as well'}, stop{' '}
          <Command text="npm start" />, and delete the folder <code>.holdfast</code> with the data of all
          systems.
        </li>
      </ol>
      <a href="/start/manual/guides/ideas.md">All the ideas, with their files and papers</a>
    </>
  );
}
