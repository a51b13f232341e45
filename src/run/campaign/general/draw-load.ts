import { SPEC_DEFAULTS, type TestSpec } from '../../../core/spec/test-spec.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { isCluster, isTransactional, isWeaklyConsistent, type Subject } from './cluster.ts';

/** The duration and the usual load of a focus. */
export interface LoadShape {
  /** The longest duration. A run lasts at least half as long. */
  readonly seconds: number;
  /** The longest duration in failover times. If it is set, `seconds` is only an upper limit. */
  readonly failovers?: number;
  /** The range of the number of operations. CPU time grows with the operations, and hardly with the duration. */
  readonly operations: readonly [min: number, max: number];
  /** The time between two bursts of operations, s. Default: at most `MAX_PERIOD`. */
  readonly burstPeriod?: number;
  /** Multiplies the number of clients of each node of a cluster. */
  readonly clientFactor?: number;
}

/** The faults of a slow system last longer, and so do its runs, up to this many seconds. */
export const MAX_SECONDS = 42;

/** The nodes of a cluster use CPU time even while the clients are idle. Unless a run is measured in failovers, it gets these limits. */
const CLUSTER = { seconds: 18, shareOfOperations: 0.3 };

/** The operations of a dense load, which anomalies of isolation and causality need. */
const DENSE = { withFailovers: [400, 1_200], otherwise: [2_400, 4_800] } as const;

/** Faults wait for the next burst, so bursts should be at most this far apart, s. */
const MAX_PERIOD = 0.5;

/** Multiplies the number of clients, and their operations per burst. Most runs have the fewest. */
const FACTORS = [1, 1, 2, 4];

interface LoadSetting extends LoadShape, Subject {
  readonly nodes: number;
  readonly slowness: number;
  readonly failover: Nanos;
  /** Whether a node may fall behind the others. */
  readonly holdsNodeBack: boolean;
}

type Load = Pick<TestSpec, 'concurrency' | 'rate' | 'burst' | 'timeLimit' | 'timeout'>;

/** Draws the clients and their pace. The runs of a system with `slowStart` share a snapshot, so their clients come from `boot`. */
export function drawLoad(shape: LoadSetting, random: RandomStream, boot: RandomStream): Load {
  const { cell, nodes, slowness, burstPeriod, failovers, failover, holdsNodeBack } = shape;
  const { spec: usual, system } = cell;
  const usualSeconds = isCluster(nodes) ? Math.min(shape.seconds, CLUSTER.seconds) : shape.seconds;
  const longest =
    failovers === undefined
      ? Math.min(MAX_SECONDS, Math.round(usualSeconds * slowness))
      : Math.min(shape.seconds, Math.ceil((failovers * failover) / SECOND));
  const seconds = logScale(random, Math.ceil(longest / 2), longest);
  // A low default rate means costly operations. The servers of a slow system cost more than that even while they are idle.
  const economy = system.slowStart ? 1 : Math.min(1, usual.rate / SPEC_DEFAULTS.rate);
  const hasConflicts = failovers !== undefined && isWeaklyConsistent(cell);
  const denseShare = hasConflicts ? 3 / 4 : isTransactional(shape) ? 1 / 2 : 1 / 24;
  const isDense = random.chance(denseShare) && burstPeriod === undefined;
  const [min, max] = isDense ? DENSE[failovers ? 'withFailovers' : 'otherwise'] : shape.operations;
  const share = nodes > 1 && failovers === undefined ? CLUSTER.shareOfOperations : 1;
  const operations = logScale(random, min, max) * share * economy;
  const rate = Math.ceil(operations / seconds);
  const perBurst = MAX_PERIOD * slowness * rate;
  // If a test has few clients by default, more would mostly wait for one lock, and overlap only as a burst begins.
  const fewest = usual.concurrency < 5 ? { clients: 3, burst: 1 } : { clients: 6, burst: 2 };
  // The clients of a shared snapshot must suit every rate.
  const most = system.slowStart ? 2 * fewest.clients : Math.max(fewest.clients, perBurst);
  const suitable = FACTORS.map((factor) => factor * fewest.clients).filter((clients) => clients <= most);
  const early = system.slowStart ? boot : random;
  // Few clients make long sessions, in which updates depend on earlier reads.
  const clientFactor = shape.clientFactor ?? (isDense && isWeaklyConsistent(cell) ? 1 / 3 : 1);
  // While one node is held back, each node needs clients of its own, which soon give up on a request that involves that node.
  const several = holdsNodeBack ? Math.ceil(fewest.clients * clientFactor) * nodes : early.pick(suitable);
  // A test whose default is a single client has checks that need one, but only several clients find races.
  const concurrency = usual.concurrency === 1 && early.chance(1 / 2) ? 1 : several;
  const burst =
    burstPeriod === undefined
      ? Math.min(Math.max(1, Math.floor(perBurst / concurrency)), fewest.burst * random.pick(FACTORS))
      : Math.ceil((burstPeriod * slowness * rate) / concurrency);
  // Too few operations would make bursts, and the faults that wait for them, rare.
  const isSteady =
    failovers === undefined
      ? holdsNodeBack && !burstPeriod && 2 * perBurst < concurrency
      : perBurst < concurrency || random.chance(1 / 2);
  const patience = Math.round(early.pick(holdsNodeBack ? [1] : [1, 2, 5]) * slowness * SECOND);
  return {
    concurrency,
    rate,
    burst: isSteady ? 0 : burst,
    timeLimit: seconds * SECOND,
    timeout: Math.min(usual.timeout, patience),
  };
}
