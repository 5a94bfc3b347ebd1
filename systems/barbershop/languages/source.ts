/** The language in which the messages are written. Each other language is one JSON file in this folder. */
export const sourceLanguage = 'en';

/** Marks a message that is translated later, so that the test of the translations finds it. */
export const translatable = (message: string): string => message;
