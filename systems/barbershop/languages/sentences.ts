import type { MessageCatalog } from './messages.ts';

/**
 * Translates a finished English sentence. The API's messages are a contract and have no codes, so the
 * sentence is looked up by its text. In the catalog, `{0}`, `{1}` and so on stand for its variable parts.
 */
export function translateSentence(catalog: MessageCatalog, sentence: string): string {
  const exact = catalog.translations.get(sentence);
  if (exact !== undefined) return exact;

  const templates = [...catalog.translations.keys()].filter((message) => message.includes('{0}'));
  // Of two templates that match, the longer is the more specific.
  for (const template of templates.sort((one, other) => other.length - one.length)) {
    const parts = patternOf(template).exec(sentence)?.slice(1);
    if (parts === undefined) continue;

    const values = parts.map((part) => (part.endsWith('.') ? translateSentence(catalog, part) : part));
    return catalog.t(template, Object.fromEntries(values.entries()));
  }
  return sentence;
}

function patternOf(template: string): RegExp {
  const literals = template.split(/\{\d\}/).map((text) => text.replace(/[^\w\s]/g, '\\$&'));
  return new RegExp(`^${literals.join('(.*)')}$`, 's');
}
