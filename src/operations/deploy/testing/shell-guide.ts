import { execFile } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import path from 'node:path';
import { promisify } from 'node:util';
import { expect } from 'vitest';

const root = path.resolve(import.meta.dirname, '../../../..');

/** An `sh` block of a guide, and the `text` block after it, in which `...` stands for any text. */
export interface GuideShellStep {
  readonly heading: string;
  readonly script: string;
  readonly expected: string | undefined;
}

export function readGuideShellSteps(page: string): GuideShellStep[] {
  const sections = readFileSync(path.join(root, `docs/${page}.md`), 'utf8').split('\n## ');
  return sections.flatMap((section) => {
    const [heading = ''] = section.split('\n');
    const blocks = [...section.matchAll(/```(sh|text)\n(.*?)```/gs)];
    return blocks.flatMap(([, language, script = ''], index) => {
      const [, nextLanguage, nextText] = blocks[index + 1] ?? [];
      const expected = nextLanguage === 'text' ? nextText : undefined;
      return language === 'sh' ? [{ heading, script, expected }] : [];
    });
  });
}

/** Runs scripts in bash as one terminal would: variables and functions stay defined for the next script. */
export class PersistentBashSession {
  readonly #folder = mkdtempSync(path.join(tmpdir(), 'holdfast-terminal-'));
  readonly #state = path.join(this.#folder, 'state.sh');
  readonly #options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv };
  readonly #prefix: readonly string[];

  /** `prefix` is a command that runs bash, such as `nsenter` with its options. */
  constructor(cwd: string, env: NodeJS.ProcessEnv, prefix: readonly string[] = []) {
    this.#prefix = prefix;
    this.#options = { cwd, env };
    writeFileSync(this.#state, '');
  }

  /** Returns what the script printed, to standard output and standard error. */
  async run(script: string): Promise<string> {
    const restore = `exec 2>&1; source ${this.#state}; set -a`;
    const save = `{ export -p; declare -f; } > ${this.#state}`;
    const [program = '', ...args] = [...this.#prefix, 'bash', '-c', [restore, script, save].join('\n')];
    const running = promisify(execFile)(program, args, this.#options);
    running.child.stdin?.end();
    return (await running).stdout;
  }

  /**
   * Runs a step and checks its output. A step that only reads logs or a saga's state is repeated until it
   * matches.
   */
  async follow({ heading, script, expected }: GuideShellStep): Promise<void> {
    const pattern = patternOf(expected ?? '');
    const isEventual = /^(holdfast logs|api \S+ GET \/transactions)/m.test(script);
    if (isEventual) {
      const waiting = { message: heading, interval: 500 };
      await expect.poll(() => this.run(script), waiting).toMatch(pattern);
    } else {
      expect(await this.run(script), heading).toMatch(pattern);
    }
  }

  close(): void {
    rmSync(this.#folder, { recursive: true });
  }
}

/** Matches output that has the expected lines in order. Where none are expected, the output must be empty. */
function patternOf(expected: string): RegExp {
  if (expected === '') return /^$/;
  const lines = expected.trimEnd().split('\n');
  const patterns = lines.map((line) =>
    line
      .split(/ ?\.\.\. ?/)
      .map(escaped)
      .join('.*'),
  );
  return new RegExp(`^ *${patterns.join('\\n *')}$`, 'm');
}

const escaped = (text: string): string => text.replaceAll(/[^\w ]/g, '\\$&');
