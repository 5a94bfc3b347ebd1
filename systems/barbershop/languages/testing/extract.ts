import { globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { parseAst } from 'rolldown/parseAst';

const root = join(import.meta.dirname, '../..');
const translators = ['t', 'richText', 'translatable'];
const shownAttributes = ['label', 'title', 'hint', 'placeholder', 'aria-label', 'alt', 'savedText', 'yes'];

/** Each sentence in these files is a message, also outside a call of a translator. */
const sentenceSources = [
  'booking/{mails,texts}/*.ts',
  'page/**/*.ts',
  'contracts/{files/problems,problems,refusals,staff-problems}.ts',
];

const filesAt = (patterns) =>
  globSync(patterns, {
    cwd: root,
    exclude: ['**/testing/**', '**/*.{test,soak,d}.ts'],
  }).sort();

/** These pass on the value of a child, so its text ends up wherever they stand. */
const transparentTypes = ['ConditionalExpression', 'LogicalExpression', 'JSXExpressionContainer'];

function* walk(node, parent) {
  yield { node, parent };
  const children = Object.values(node)
    .flat()
    .filter((child) => child?.type !== undefined);
  for (const child of children) yield* walk(child, transparentTypes.includes(node.type) ? parent : node);
}

function textOf(node) {
  if (node.type !== 'TemplateLiteral') return typeof node.value === 'string' ? node.value : '';
  return node.quasis.map(({ value, tail }, index) => value.cooked + (tail ? '' : `{${index}}`)).join('');
}

const parse = (file) => parseAst(readFileSync(join(root, file), 'utf8'), { lang: file.split('.').at(-1) });

/** The modules that the page can load without the staff's pages. */
function modulesOfCustomers(): Set<string> {
  const modules = new Set(['page/main.tsx']);
  for (const file of modules) {
    for (const { node } of walk(parse(file))) {
      const path = node.importKind === 'type' ? '' : (node.source?.value ?? '');
      if (/^\..*\.tsx?$/.test(path)) modules.add(join(dirname(file), path));
    }
    modules.delete('page/app/staff.tsx');
  }
  return modules;
}

/**
 * Lists the messages of the source code, those among them that customers' pages show, and the words on a
 * page that bypass translation.
 */
export function extractMessages() {
  const messages = new Set<string>();
  const ofCustomers = new Set<string>();
  const customerModules = modulesOfCustomers();
  const bypassing: string[] = [];
  const withSentences = filesAt(sentenceSources);

  for (const file of filesAt([
    ...sentenceSources,
    'authen/{former-addresses,link-mails}.ts',
    'booking/routes/**/*.ts',
    'booking/*.ts',
    'mail/*.ts',
    'page/**/*.tsx',
  ])) {
    for (const { node, parent } of walk(parse(file))) {
      const text = textOf(node);
      const callee = parent?.callee?.name ?? parent?.callee?.property?.name;
      const isForDevelopers = ['describe', 'warn'].includes(callee) || parent?.callee?.type === 'Super';
      const isSentence = /^[A-Z{“"].* .*[.?]$/.test(text) && /[a-z]/.test(text) && !isForDevelopers;
      const isShown =
        ['JSXElement', 'JSXFragment'].includes(parent?.type) ||
        shownAttributes.includes(parent?.name?.name);

      const isMessage =
        (text !== '' && translators.includes(callee)) || (isSentence && withSentences.includes(file));
      if (isMessage && customerModules.has(file)) ofCustomers.add(text);
      if (isMessage) messages.add(text);
      else if (isSentence || (isShown && /\p{L}/u.test(text))) bypassing.push(`${file}: ${text.trim()}`);
    }
  }
  return { messages: [...messages], ofCustomers: [...ofCustomers], bypassing };
}
