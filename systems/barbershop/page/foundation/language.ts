import { HoldfastError } from 'holdfast/client';
import { createElement, Fragment, type ReactNode } from 'react';
import { MessageCatalog, type Translations, withSingleStops } from '../../languages/messages.ts';
import { translateProblem } from '../../languages/problems.ts';
import { sourceLanguage } from '../../languages/source.ts';
import { ObservableStore, readLocalStorage } from './store.ts';

const files = import.meta.glob<Translations>('./*.json', { base: '../../languages', import: 'default' });
const parts = [files];
const storageKey = 'barbershop.language';

export const languages: readonly string[] = [
  sourceLanguage,
  ...Object.keys(files).map((file) => file.slice('./'.length, -'.json'.length)),
];

/** Each language with its own name for itself. */
export const languageOptions = languages.map((code) => {
  const name = new Intl.DisplayNames(code, { type: 'language' }).of(code) ?? code;
  return [code, name.charAt(0).toLocaleUpperCase(code) + name.slice(1)] as const;
});

/** The language that the visitor has picked on this device, if any. */
export const chosenLanguage = new ObservableStore<string | undefined>(readLocalStorage(storageKey));

export const messageStore = new ObservableStore(new MessageCatalog(sourceLanguage, {}));

const languageOf = (tag: string): string => tag.split('-')[0] ?? '';

export const currentLocale = (): string => messageStore.value.locale;
export const currentLanguage = (): string => languageOf(currentLocale());

/** The visitor's choice, or else the first of the browser's languages that the shop has. */
export const preferredLanguage = (): string | undefined =>
  [chosenLanguage.value ?? '', ...navigator.languages.map(languageOf)].find((each) =>
    languages.includes(each),
  );

/** Loads a language. Dates and prices follow it, with the browser's region if it names one for it. */
export async function showLanguage(language: string): Promise<void> {
  const loaded = await Promise.all(parts.map((part) => part[`./${language}.json`]?.()));
  const locale =
    navigator.languages.find((tag) => languageOf(tag) === language && isLocale(tag)) ?? language;
  document.documentElement.lang = language;
  messageStore.set(new MessageCatalog(locale, Object.assign({}, ...loaded)));
}

/** Adds a further file of each language, and loads that of the present one. */
export function addTranslations(part: typeof files): Promise<void> {
  parts.push(part);
  return showLanguage(currentLanguage());
}

/** A browser on Linux may report a tag such as `en-US@posix`. */
function isLocale(tag: string): boolean {
  try {
    return Intl.getCanonicalLocales(tag).length > 0;
  } catch {
    return false;
  }
}

export async function chooseLanguage(language: string): Promise<void> {
  await showLanguage(language).catch((cause: unknown) => {
    throw new HoldfastError('unavailable', 'No connection.', { cause });
  });
  localStorage.setItem(storageKey, JSON.stringify(language));
  chosenLanguage.set(language);
}

/** Translates a message in ICU MessageFormat. Call it while rendering, because the language can change. */
export const t: MessageCatalog['t'] = (message, values) => messageStore.value.t(message, values);

type RichValues = Readonly<Record<string, ReactNode | ((children: ReactNode[]) => ReactNode)>>;

/** Like `t`, for a message with elements as values, or with tags such as `<link>`. */
export function richText(message: string, values: RichValues): ReactNode {
  const parts = messageStore.value.formatOf(message).format<ReactNode>(values);
  const children = [parts]
    .flat()
    .map((part) => (typeof part === 'string' ? withSingleStops(part, values) : part));
  return createElement(Fragment, null, ...children);
}

/** Translates a problem by its code. Without a known one, its message is shown as it is. */
export const problemMessage = (message: string, details: unknown): string =>
  translateProblem(messageStore.value, details) ?? message;
