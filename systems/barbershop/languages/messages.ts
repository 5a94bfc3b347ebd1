import { IntlMessageFormat } from 'intl-messageformat';

/** Maps English messages to their translations. Both are in ICU MessageFormat. */
export type Translations = Readonly<Record<string, string>>;

/** The messages of one language. A message without a translation stays English. */
export class MessageCatalog {
  readonly locale: string;
  /** In a mail, the locale in which times of day are written. Without one they look like 14:30. */
  clockLocale: string | undefined;
  readonly translations: ReadonlyMap<string, string>;
  readonly #formats = new Map<string, IntlMessageFormat>();

  constructor(locale: string, translations: Translations) {
    this.locale = locale;
    this.translations = new Map(Object.entries(translations));
  }

  formatOf(message: string): IntlMessageFormat {
    const format =
      this.#formats.get(message) ??
      new IntlMessageFormat(this.translations.get(message) ?? message, this.locale);
    this.#formats.set(message, format);
    return format;
  }

  readonly t = (message: string, values?: Readonly<Record<string, string | number>>): string =>
    withSingleStops(String(this.formatOf(message).format(values)), values);
}

/** A value that ends in a full stop, as "3:00 p.m." does, also ends its sentence. */
export function withSingleStops(text: string, values: Readonly<Record<string, unknown>> = {}): string {
  return Object.values(values)
    .filter((value) => typeof value === 'string')
    .filter((value) => /\p{L}\.$/u.test(value))
    .reduce((result, value) => result.replaceAll(`${value}.`, () => value), text);
}
