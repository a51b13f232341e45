import { OF_ALGORITHMS } from './of-algorithms.ts';
import { OF_DATABASES } from './of-databases.ts';
import type { Contract } from './operation.ts';

/** The contract of each built-in workload, by its name. */
export const CONTRACTS: Readonly<Record<string, Contract>> = { ...OF_DATABASES, ...OF_ALGORITHMS };
