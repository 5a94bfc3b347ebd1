// Every property is checked on the same values in each run, so that only a change of the code can fail it.
// `seeds.soak.ts` tries other values, by setting SEED.
import { configureGlobal } from 'fast-check';

configureGlobal({ seed: Number(process.env.SEED ?? 1) });
