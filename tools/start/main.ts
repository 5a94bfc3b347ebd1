// `npm start`: runs `holdfast up`, whose processes make their first start from bundles. That takes half the
// CPU, because loading a thousand modules costs more than all else that a service does when it starts.
import { ensureProgramBundles } from './bundles.ts';

process.env.HOLDFAST_BUNDLES = JSON.stringify(await ensureProgramBundles());
await import(new URL('../../src/cli/bin.mjs', import.meta.url).href);
