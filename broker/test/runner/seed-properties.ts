// Loaded before a file with property tests, so that each run tries the same cases.
// `SEED=7 npm test` tries others.
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env.SEED ?? 1) });
