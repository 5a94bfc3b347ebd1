// vitest evaluates this file again for each test file, and its imports only once.
import './seed.ts';
import './worker.ts';
