import { expect } from 'vitest';
import { refuseOld, VITEST } from '../../worlds/local/npm-packages.ts';
import { guardThread } from '../../worlds/sim/guard/guard-thread.ts';
import { matchers } from './matchers.ts';

refuseOld('momus/vitest', [VITEST]);
expect.extend(matchers);
// This must happen before the test file imports the system that it tests.
guardThread();

export type { HistoryMatchers } from './matchers.ts';
export { type Simulated, type SimulationSpec, simulation } from './simulation.ts';
