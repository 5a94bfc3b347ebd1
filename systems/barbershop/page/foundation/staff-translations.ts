import type { Translations } from '../../languages/messages.ts';
import { addTranslations } from './language.ts';

const files = import.meta.glob<Translations>('./*.json', {
  base: '../../languages/staff',
  import: 'default',
});

/** The staff's pages wait for their part of the language, which customers never load. */
export const staffTranslationsLoaded: Promise<void> = addTranslations(files);
