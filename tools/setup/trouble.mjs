/** An error that ends the set-up with a message for the user instead of a stack trace. */
export class Trouble extends Error {}

export function say(sentence) {
  process.stderr.write(`${sentence}\n`);
}
