import type { AnyNode } from 'acorn';
import type { LintRule } from '../finding.ts';
import { defineImportLintRule } from '../import-rule.ts';
import { isPathInFolder, isTestFile } from '../layout.ts';
import { lineNumberOfNode, walkAst } from '../walk.ts';

const root = 'systems/barbershop';
const services = ['authen', 'chat', 'booking', 'analytics'];

/** The parts of booking. Each imports only itself and those before it. */
const bookingOrder = [
  'limits.ts',
  'core',
  'dates.ts',
  'phones.ts',
  'shades.ts',
  'jobs.ts',
  'store',
  'views.ts',
  'actions',
  'mails',
  'transfer',
  'routes',
  'job-handlers.ts',
  'broken.ts',
  'service.ts',
  'served.ts',
  'main.ts',
];

const queryMethods = ['selectFrom', 'insertInto', 'updateTable', 'deleteFrom', 'where'];

const partsOf = (file: string): string[] =>
  isPathInFolder(file, root) ? file.slice(root.length + 1).split('/') : [];

/** Only a service itself and `system.ts` import a service's files, and booking's parts keep their order. */
export const barbershopLayersRule = defineImportLintRule('shop-layers', ({ from, to }) => {
  const [importer, ownPart = ''] = partsOf(from);
  const [service = '', part = ''] = partsOf(to);
  if (importer === undefined || importer === 'system.ts' || isTestFile(from)) return undefined;
  if (!services.includes(service)) return undefined;
  if (importer !== service) return `Only ${service} imports its files: move what is shared to contracts/.`;
  if (service !== 'booking') return undefined;

  const unlisted = [ownPart, part].find((each) => !bookingOrder.includes(each));
  if (unlisted !== undefined) return `Give booking/${unlisted} a place in tools/tidy/rules/barbershop.ts.`;

  const isInOrder = bookingOrder.indexOf(part) <= bookingOrder.indexOf(ownPart);
  return isInOrder ? undefined : `booking/${ownPart} comes before booking/${part}, and cannot import it.`;
});

/** All of booking's SQL is in its store. */
export const bookingSqlRule: LintRule = {
  name: 'shop-sql',
  *check(tree) {
    for (const { path, program } of tree.sources) {
      const [service, part] = partsOf(path);
      if (service !== 'booking' || part === 'store' || isTestFile(path)) continue;

      const lines = new Set<number>();
      walkAst(program, (node) => {
        if (isQuery(node as AnyNode)) lines.add(lineNumberOfNode(node));
      });
      for (const line of lines) yield { file: path, line, sentence: 'Move this query to booking/store.' };
    }
  },
};

function isQuery(node: AnyNode): boolean {
  if (node.type === 'TaggedTemplateExpression')
    return node.tag.type === 'Identifier' && node.tag.name === 'sql';
  return (
    node.type === 'MemberExpression' &&
    node.property.type === 'Identifier' &&
    queryMethods.includes(node.property.name)
  );
}
