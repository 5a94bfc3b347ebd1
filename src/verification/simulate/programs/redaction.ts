/** A report may truncate a long value, so a secret is also recognized by this many leading characters. */
const prefixLength = 12;
/** HTTP Basic authentication encodes a secret together with a user name. */
const basicCredentials = /(?<=\bBasic )[\w+/]{12,}=*/;

const literally = (text: string): string =>
  text.replaceAll(/[^\w]/g, (each) => `\\u${each.charCodeAt(0).toString(16).padStart(4, '0')}`);

/** Returns the function that hides these secrets in a text, also where they are encoded or cut off. */
export function redactorOf(secrets: readonly string[]): (text: string) => string {
  if (secrets.length === 0) return (text) => text;

  const spellings = secrets.flatMap((secret) => [
    secret,
    Buffer.from(secret).toString('base64'),
    JSON.stringify(secret).slice(1, -1),
    encodeURIComponent(secret.toWellFormed()),
    new URLSearchParams({ '': secret }).toString().slice(1),
  ]);
  const longestFirst = [...new Set(spellings)].sort((a, b) => b.length - a.length);

  // A short secret is hidden only as a whole word, because it may occur by chance within other text.
  const whole = longestFirst.map((each) =>
    each.length < prefixLength ? `(?<![a-zA-Z\\d])${literally(each)}(?![a-zA-Z\\d])` : literally(each),
  );
  const truncated = longestFirst
    .filter((each) => each.length > prefixLength)
    .map((each) => `${literally(each.slice(0, prefixLength))}[\\w.%+/=-]*`);

  const pattern = new RegExp([basicCredentials.source, ...whole, ...truncated].join('|'), 'g');
  return (text) => text.replace(pattern, '[hidden]');
}
