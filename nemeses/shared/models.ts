import { BENIGN, type SystemModel } from '../../src/core/world/system-model.ts';

/** The model of a nemesis that restarts nodes, cuts their links and delays them. */
export const CRASHES_LOSSES_AND_DELAYS: SystemModel = {
  ...BENIGN,
  network: 'fair-loss',
  nodes: 'crash-recovery',
  timing: 'partially-synchronous',
};
