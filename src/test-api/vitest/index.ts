import { expect } from 'vitest';
import { requirePackageVersions, VITEST } from '../../worlds/local/npm-packages.ts';
import { guardThread } from '../../worlds/sim/guard/guard-thread.ts';
import { matchers } from './matchers.ts';

requirePackageVersions('momus/vitest', [VITEST]);
expect.extend(matchers);
// This must happen before the test file imports the system that it tests.
guardThread();

export type { HistoryMatchers } from './matchers.ts';
export { type Simulated, type SimulationSpec, simulation } from './simulation.ts';
