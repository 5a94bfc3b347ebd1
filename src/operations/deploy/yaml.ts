import { Document, isCollection, isMap, isScalar, visit } from 'yaml';

/**
 * Writes YAML that parsers of 1.1 and 1.2 read alike. With `anchors`, the values of top-level `x-` keys get
 * anchors of their names, and every other use of such an object becomes an alias.
 */
export function yamlText(value: object, anchors = false): string {
  const options = { version: '1.1', directives: false, aliasDuplicateObjects: anchors } as const;
  const document = new Document(value, options);
  const names = new Map<string, string>();
  for (const { key, value: node } of isMap(document.contents) ? document.contents.items : []) {
    if (!isScalar(key) || !String(key.value).startsWith('x-') || !isCollection(node) || !node.anchor)
      continue;
    const name = String(key.value).slice('x-'.length);
    names.set(node.anchor, name);
    node.anchor = name;
  }
  visit(document, {
    Alias(_, alias) {
      alias.source = names.get(alias.source) ?? alias.source;
    },
    Seq(_, list) {
      list.flow = list.items.every(isScalar) && list.items.join(', ').length < 70;
    },
  });
  return document.toString({ lineWidth: 0, flowCollectionPadding: false, blockQuote: 'literal' });
}

export const generatedFileHeader = (target: string): string =>
  `# Written by \`holdfast render ${target}\` from the topology. Do not edit it: render it again.\n`;
