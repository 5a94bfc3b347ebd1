import { pathToFileURL } from 'node:url';
import { readDocsSection, writeDocsExampleProject } from './example.ts';

// The example is a test file: importing it registers its tests.
const { main, remove } = writeDocsExampleProject(readDocsSection('internals/test-tools', 'Your own host'));
await import(pathToFileURL(main).href).finally(remove);
