import { join } from 'node:path';
import { expect, it } from 'vitest';
import { environmentRedactorOf } from './environment-secrets.ts';
import { NativeCodePolicy } from './native-code.ts';
import { ProgramNotices } from './notices.ts';
import { temporaryProject } from './testing/project.ts';

it.each([
  ['connect', undefined, [], { warnings: 0 }],
  ['sqlite3_open', undefined, [], { untested: 1 }],
  ['fopen', 'no namespaces', [], { warnings: 1 }],
  ['connect', 'no namespaces', ['@a/b'], { warnings: 1 }],
  ['connect', 'no namespaces', ['other'], { refusal: expect.stringContaining("allowAddons: ['@a/b']") }],
])(
  'judges an addon that links %s, with the obstacle %s and consent to %j',
  (symbol, obstacle, allowed, expected) => {
    const file = 'node_modules/@a/b/binding.node';
    const folder = temporaryProject({ [file]: `\0${symbol}\0` });
    const notices = new ProgramNotices();

    const refusal = new NativeCodePolicy(notices, () => obstacle).admitAddon(join(folder, file), allowed);
    expect({ refusal, warnings: notices.warnings.size, untested: notices.untested.size }).toEqual({
      warnings: 0,
      untested: 0,
      ...expected,
    });
  },
);

it('hides the credentials of an environment, but not its settings', () => {
  const workingFolder = temporaryProject({ '.env.local': 'ZUGANG=q8w7e6r5t4z3u2i1o0\nREGION=eu-west-1' });
  const env = {
    PAY_KEY: 'a b/c',
    SMTP_URL: 'smtp://shop:hunter2@mail.invalid',
    TOKEN_NAME: 'orders',
    PWD: '/shop',
  };
  const redact = environmentRedactorOf([{ env, standalone: { workingFolder } }]);

  expect(redact(`q8w7e6r5t4z3u2i1o0 k=a%20b%2Fc hunter2 Basic ${btoa('shop:hunter2')}`)).toBe(
    '[hidden] k=[hidden] [hidden] Basic [hidden]',
  );
  expect(redact('eu-west-1 orders /shop mail.invalid')).not.toContain('hidden');
});

it('replaces an addon for another Node only after a start has failed without it', () => {
  const policy = new NativeCodePolicy(new ProgramNotices(), () => undefined);
  const load = () => ['optional.node', 'required.node'].map((file) => policy.replacesAddon(file));
  expect(policy.replaceIncompatibleAddon()).toBe(false);

  expect(load()).toEqual([false, false]);
  expect(policy.replaceIncompatibleAddon()).toBe(true);
  expect(load()).toEqual([false, true]);
});
