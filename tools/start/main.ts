// `npm start`: runs `holdfast up`, whose processes are first started from bundles. That halves the CPU time,
// because loading a thousand modules costs more than all the rest of a service's startup.
import { ensureProgramBundles } from './bundles.ts';

process.env.HOLDFAST_BUNDLES = JSON.stringify(await ensureProgramBundles());
await import(new URL('../../src/cli/bin.mjs', import.meta.url).href);
