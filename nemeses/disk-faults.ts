import type { Corruption, Fault, FaultKind, NodeId } from '../src/core/faults/fault.ts';
import type { Nanos } from '../src/core/world/nanos.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { BENIGN, type SystemModel } from '../src/core/world/system-model.ts';

/** A kind of disk fault: the system model that it needs, its effect on a node, and its repair. */
export interface DiskFaultDefinition {
  /** A power loss and a corruption end the process. A `condition` lasts until it is healed. */
  readonly type: 'power loss' | 'condition' | 'corruption';
  readonly needs: SystemModel;
  readonly uses: readonly FaultKind[];
  harm(node: NodeId, strength: Strength, random: RandomStream): readonly Fault[];
  /** Repairs after which the node works again. */
  readonly repair: readonly ('disk/heal' | 'process/start')[];
}

export interface Strength {
  /** The probability that a write or sync fails. */
  readonly eio: number;
  /** The share of the files that I/O errors affect. */
  readonly share: number;
  readonly slow: Nanos;
  /** The pattern for the files to corrupt. */
  readonly files: string;
  /** Chooses what happens to unsynced data in a power loss that keeps some of it. */
  partial(): 'prefix' | 'subset';
}

const MAY_CRASH: SystemModel = { ...BENIGN, nodes: 'crash-recovery' };

/** Defines a corruption fault. It kills the process first, so that the process finds the damage when it restarts. */
function corruption(how: Corruption | 'bit-flip'): DiskFaultDefinition {
  return {
    type: 'corruption',
    needs: { ...BENIGN, nodes: 'byzantine' },
    uses: ['process/kill', how === 'bit-flip' ? 'disk/bit-flip' : 'disk/corrupt'],
    harm: (node, { files: file }) => [
      { kind: 'process/kill', node },
      how === 'bit-flip' ? { kind: 'disk/bit-flip', node, file } : { kind: 'disk/corrupt', node, how, file },
    ],
    repair: ['process/start'],
  };
}

/** The `kinds` of the disk nemesis. */
export const DISK_FAULTS: Readonly<Record<string, DiskFaultDefinition>> = {
  'lose-unsynced': {
    type: 'power loss',
    needs: MAY_CRASH,
    uses: ['disk/lose-unsynced'],
    harm: (node, { partial }, random) => [
      { kind: 'disk/lose-unsynced', node, fate: random.pick([true, false]) ? 'lost' : partial() },
    ],
    repair: ['process/start'],
  },
  'torn-write': {
    type: 'power loss',
    needs: MAY_CRASH,
    uses: ['disk/lose-unsynced'],
    harm: (node) => [{ kind: 'disk/lose-unsynced', node, fate: 'torn' }],
    repair: ['process/start'],
  },
  eio: {
    type: 'condition',
    needs: MAY_CRASH,
    uses: ['disk/eio'],
    harm: (node, { eio, share }) => [
      { kind: 'disk/eio', node, probability: eio, ...(share < 1 && { share }) },
    ],
    repair: ['disk/heal', 'process/start'],
  },
  enospc: {
    type: 'condition',
    needs: MAY_CRASH,
    uses: ['disk/enospc'],
    harm: (node) => [{ kind: 'disk/enospc', node }],
    repair: ['disk/heal', 'process/start'],
  },
  slow: {
    type: 'condition',
    needs: { ...BENIGN, timing: 'partially-synchronous' },
    uses: ['disk/slow'],
    harm: (node, { slow }) => [{ kind: 'disk/slow', node, fsync: slow }],
    repair: ['disk/heal'],
  },
  'bit-flip': corruption('bit-flip'),
  truncate: corruption('truncate'),
  'misdirected-block': corruption('misdirected'),
  'stale-block': corruption('stale'),
  'read-error': corruption('unreadable'),
};
