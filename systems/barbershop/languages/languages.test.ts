import { globSync } from 'node:fs';
import { basename } from 'node:path';
import { IntlMessageFormat } from 'intl-messageformat';
import { describe, expect, it } from 'vitest';
import { loadMessages, readTranslations } from './files.ts';
import { translateSentence } from './sentences.ts';
import { extractMessages } from './testing/extract.ts';

const { messages, bypassing } = extractMessages();
const languages = globSync('*.json', { cwd: import.meta.dirname }).map((file) => basename(file, '.json'));
const literalType = 0;

function placeholdersOf(message) {
  const namesIn = (elements) =>
    elements
      .filter(({ type }) => type !== literalType)
      .flatMap(({ value = [], children = [], options = {} }) =>
        [value, ...[children, ...Object.values(options).map((option) => option.value)].map(namesIn)].flat(),
      );
  return new Set(namesIn(new IntlMessageFormat(message, 'en').getAst()));
}

it('passes every text of the page through translation', () => {
  expect(bypassing).toEqual([]);
});

describe.each(languages)('the language %s', (language) => {
  it('translates every message, and no others', async () => {
    const translations = await readTranslations(language);
    const missing = messages.filter((message) => !translations[message]);
    const unused = Object.keys(translations).filter((message) => !messages.includes(message));
    expect({ missing, unused }).toEqual({ missing: [], unused: [] });
  });

  it("keeps each message's placeholders", async () => {
    for (const [message, translation] of Object.entries(await readTranslations(language))) {
      const used = placeholdersOf(translation);
      // A numbered part of an API's sentence may be an English word, which a translation leaves out.
      const expected = [...placeholdersOf(message)].filter((name) => used.has(name) || !/^\d$/.test(name));
      expect(used, translation).toEqual(new Set(expected));
    }
  });
});

it.each([
  ['This slot is taken.', 'Diese Zeit ist schon vergeben.'],
  ['Al (Jr.) does not offer <Cut>.', 'Al (Jr.) bietet <Cut> nicht an.'],
  [
    'You have reached the limit of 16 hours of upcoming appointments. Cancel one, or call the shop.',
    'Sie können höchstens 16 Stunden buchen. Sagen Sie einen Termin ab oder rufen Sie uns an.',
  ],
  ['An {unknown} sentence.', 'An {unknown} sentence.'],
])('translates the sentence "%s" of the API', async (sentence, german) => {
  expect(translateSentence(await loadMessages('de', {}), sentence)).toBe(german);
});
