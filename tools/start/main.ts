// `npm start`: runs `holdfast up`, whose processes are first started from bundles. That halves the CPU time,
// because loading a thousand modules costs more than all the rest of a service's startup.
import { ensureProgramBundles } from './bundles.ts';

process.env.HOLDFAST_BUNDLES = JSON.stringify(ensureProgramBundles());
// By default, glibc keeps the 19 MiB of a password hash in every thread that has computed one.
process.env.MALLOC_MMAP_THRESHOLD_ ??= String(2 ** 20);
process.env.MALLOC_TRIM_THRESHOLD_ ??= String(2 ** 21);
await import(new URL('../../src/cli/bin.mjs', import.meta.url).href);
