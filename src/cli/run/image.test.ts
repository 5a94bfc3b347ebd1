import { fileURLToPath } from 'node:url';
import { expect, it } from 'vitest';
import { resolveTopology } from '../../operations/topology/index.ts';
import { imageWarnings } from './image.ts';

const home = fileURLToPath(new URL('../../../templates', import.meta.url));
const topologyOf = (command) => resolveTopology({ services: { legacy: { command, instances: 2 } } });

it.each(['python3 app.py', 'cd api && MODE=a exec python3 app.py'])(
  'warns once that the image cannot run %s',
  (command) => {
    expect(imageWarnings(home, topologyOf(command))).toEqual([
      expect.stringMatching(/^legacy runs python3,/),
    ]);
  },
);

it.each(['node app.js', 'npm start', './bin/server'])('accepts the command %s', (command) => {
  expect(imageWarnings(home, topologyOf(command), 'file:vendor/holdfast.tgz')).toEqual([]);
});

it.each(['git+file:///clone', 'file:../holdfast.tgz'])('warns that a build cannot reach %s', (source) => {
  expect(imageWarnings(home, topologyOf('node app.js'), source)[0]).toContain('cannot be built');
});
