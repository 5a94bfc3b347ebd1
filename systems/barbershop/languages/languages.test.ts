import { globSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { IntlMessageFormat } from 'intl-messageformat';
import { describe, expect, it } from 'vitest';
import { walkInNames } from '../booking/core/people.ts';
import { accountForms, fieldProblemsOf } from '../contracts/account-forms.ts';
import { refusals } from '../contracts/refusals.ts';
import { DateText, Email, RequiredName } from '../contracts/schemas.ts';
import { refusalError } from '../responses.ts';
import { loadMessages, readTranslations } from './files.ts';
import { translateProblem } from './problems.ts';
import { extractMessages } from './testing/extract.ts';

const { messages, ofCustomers, bypassing } = extractMessages();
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

  it("has the messages of customers' pages in its first file, and no others", () => {
    const first = Object.keys(JSON.parse(readFileSync(`${import.meta.dirname}/${language}.json`, 'utf8')));
    expect({
      missing: ofCustomers.filter((message) => !first.includes(message)),
      belongInStaffFolder: first.filter((message) => !ofCustomers.includes(message)),
    }).toEqual({ missing: [], belongInStaffFolder: [] });
  });

  it('has a name for walk-ins that the list of customers hides', async () => {
    expect(walkInNames).toContain((await readTranslations(language))['Walk-in']);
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
  ['bad_email', Email, 'nobody'],
  ['bad_date', DateText, '12027-01-01'],
  ['text_too_long', RequiredName, 'x'.repeat(131)],
  ['required', accountForms.managed.signUp, {}],
  ['field_too_short', accountForms.managed.changePassword, { password: '', new_password: 'short' }],
])("translates a field's problem by the code %s", async (code, schema, input) => {
  const [{ message, details }] = fieldProblemsOf(schema.safeParse(input).error);
  expect(details.code).toBe(code);
  expect(translateProblem(await loadMessages('en', {}), details)).toBe(message);
  expect(translateProblem(await loadMessages('de', {}), details)).not.toBe(message);
});

it('translates a refusal by its code, whatever its values contain', async () => {
  const { publicDetails: details } = refusalError('service_not_offered', 'Al', 'Bo does not offer {0}');
  expect(translateProblem(await loadMessages('de', {}), details)).toBe(
    'Al bietet Bo does not offer {0} nicht an.',
  );
  expect(translateProblem(await loadMessages('de', {}), { code: 'of_a_later_release' })).toBeUndefined();
});

it("shows every refusal in English as the API's message has it", async () => {
  const english = await loadMessages('en', {});
  for (const code of Object.keys(refusals)) {
    const { publicDetails: details, message } = refusalError(code, 'one', 2_000);
    expect(translateProblem(english, details)).toBe(message);
  }
});
