import { ALGORITHM_CONTRACTS } from './algorithm-contracts.ts';
import { DATABASE_CONTRACTS } from './database-contracts.ts';
import type { Contract } from './operation.ts';

/** The contract of each built-in workload, by its name. */
export const CONTRACTS: Readonly<Record<string, Contract>> = {
  ...DATABASE_CONTRACTS,
  ...ALGORITHM_CONTRACTS,
};
