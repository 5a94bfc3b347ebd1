/** `main.ts <subject> holdfast|peer` runs a trial for each message, on the checkout in its directory. */
import { on } from 'node:events';
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Trial } from './subject.ts';

const warmUpMs = 1_500;

const parentURL = pathToFileURL('package.json').href;
registerHooks({
  resolve: (specifier, context, next) =>
    next(specifier, /^(holdfast|zod)(\/|$)/.test(specifier) ? { ...context, parentURL } : context),
});

const [name, side] = process.argv.slice(2);
const { subjects } = await import('./subjects/index.ts');
const subject = subjects.find((each) => each.name === name);
const prepare = side === 'peer' ? subject?.peer?.prepare : subject?.prepare;
if (subject === undefined || prepare === undefined) throw new Error(`There is no ${side} for "${name}".`);

await using cleanup = new AsyncDisposableStack();
const trials: Trial[] = [];
for (const size of subject.sizes) trials.push(await prepare(size, cleanup));

// Some subjects start a server for each size.
for (const trial of trials) {
  const endMs = performance.now() + warmUpMs;
  while (performance.now() < endMs) await trial();
}

process.send?.('ready');
for await (const [index] of on(process, 'message', { close: ['disconnect'] })) {
  process.send?.(await trials[index]?.());
}
