import { type Refusal, refusals } from '../contracts/refusals.ts';
import type { MessageCatalog } from './messages.ts';

/**
 * Translates an English sentence that has no code: a form field's problem, a stored mail problem, or an error
 * that the gateway reports. In the catalog, `{0}`, `{1}` and so on stand for its variable parts.
 */
export function translateSentence(catalog: MessageCatalog, sentence: string): string {
  const exact = catalog.translations.get(sentence);
  if (exact !== undefined) return exact;

  const templates = [...catalog.translations.keys()].filter((message) => message.includes('{0}'));
  // Of two templates that match, the longer is the more specific.
  for (const template of templates.sort((one, other) => other.length - one.length)) {
    const parts = patternOf(template).exec(sentence)?.slice(1);
    if (parts === undefined) continue;

    return catalog.t(template, Object.fromEntries(parts.entries()));
  }
  return sentence;
}

function patternOf(template: string): RegExp {
  const literals = template.split(/\{\d\}/).map((text) => text.replace(/[^\w\s]/g, '\\$&'));
  return new RegExp(`^${literals.join('(.*)')}$`, 's');
}

export const translateRefusal = (catalog: MessageCatalog, { code, values }: Refusal): string =>
  catalog.t(refusals[code].message, Object.fromEntries(values.entries()));
