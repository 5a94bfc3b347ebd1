// Preloaded into a service's program. It takes the definition from `runService`, so nothing is started.

import { subscribe } from 'node:diagnostics_channel';
import { describeError } from '../../../foundation/std/index.ts';
import { enableTypeScript } from '../../../foundation/typescript/index.ts';
import { extractServiceDeclarations } from './describe.ts';
import type { ServiceDeclarationsMessage } from './wire.ts';

enableTypeScript();

function fail(error: unknown): void {
  // The stack of a syntax error begins with its source position.
  const text = error instanceof SyntaxError ? String(error.stack) : describeError(error);
  process.stderr.write(text, () => process.exit(1));
}

process.on('uncaughtException', fail);
process.once('disconnect', () => process.exit(1));
process.channel?.unref();

subscribe('holdfast:definition', async (definition) => {
  try {
    const message: ServiceDeclarationsMessage = {
      type: 'declarations',
      service: await extractServiceDeclarations(definition as never),
    };
    process.send?.(message, () => process.exit(0));
  } catch (error) {
    fail(error);
  }
});
