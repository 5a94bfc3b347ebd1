import { ignore } from '../std/index.ts';
import { decodeTextFile } from './decode.ts';

/** The name, then a value in quotes and the rest of its line, or else a value without quotes. */
const assignment = new RegExp(
  /^[ \t]*(?:export[ \t]+)?([\w.-]+)[ \t]*=/.source +
    /(?:[ \t]*("[^"]*"|'[^']*'|`[^`]*`)([^\n]*)|(?![ \t]*["'`])([^\n]*))/.source,
  'gm',
);

/**
 * Node's `.env` syntax, except that `#` starts a comment only after a space, as in a shell or Docker Compose.
 * Throws on a line that would be skipped or cut. No message shows a value, which may be a secret.
 */
export function parseEnvFile(
  bytes: Uint8Array,
  warn: (text: string) => void = ignore,
): Record<string, string> {
  const text = decodeTextFile(bytes).replace(/\r\n?/g, '\n');
  const rest = text.replace(assignment, (found) => found.replace(/[^\n]/g, ''));
  const wrong = rest.split('\n').flatMap((line, index) => (/^\s*(#|$)/.test(line) ? [] : index + 1));
  if (wrong.length > 0) {
    throw new Error(`line ${wrong.join(', ')} must be NAME=value with its quotes closed, or a # comment.`);
  }
  const entries = [...text.matchAll(assignment)].map(
    ({ index, 1: name, 2: quoted, 3: after = '', 4: bare = '' }) => {
      const where = (): string => `line ${text.slice(0, index).split('\n').length}: the value of ${name}`;
      if (quoted === undefined) {
        const [value = '', comment = ''] = bare.split(/[ \t]#/, 2);
        if (/^\S/.test(comment)) {
          warn(
            `${where()} ends before " #". Quote the value to keep the rest, or start the comment with "# ".`,
          );
        }
        return [name, value.trim()];
      }
      const isEscaped = quoted.at(-2) === '\\' && after.includes(quoted.charAt(0));
      if (isEscaped || !/^(?:\s*|\s+#.*|#[^"'`]*)$/s.test(after)) {
        throw new Error(
          `${where()} goes on after its closing quote. Use a kind of quote that it does not contain.`,
        );
      }
      const value = quoted.slice(1, -1);
      return [name, quoted.startsWith('"') ? value.replaceAll('\\n', '\n') : value];
    },
  );
  return Object.fromEntries(entries);
}
