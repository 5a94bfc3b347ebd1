import { pathToFileURL } from 'node:url';
import { sectionOf, writeExample } from './example.ts';

// The example is a test file: importing it registers its tests.
const { main, remove } = writeExample(sectionOf('guides/test-tools', 'Your own host'));
await import(pathToFileURL(main).href).finally(remove);
