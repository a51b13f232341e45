import { SPEC_DEFAULTS, type TestSpec } from '../../../core/spec/test-spec.ts';
import { logScale } from '../../../core/world/log-scale.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import type { RandomStream } from '../../../core/world/random.ts';
import { isTransactional, isWeaklyConsistent, type Subject } from './cluster.ts';

/** The duration and the load of a focus. */
export interface LoadShape {
  /** The longest duration. A run lasts at least two thirds as long. */
  readonly seconds: number;
  /** The longest duration in failover times. If it is set, `seconds` is only an upper limit. */
  readonly failovers?: number;
  /** The most operations. Default: `OPERATIONS`. */
  readonly operations?: number;
  /** The time between two bursts of operations, s. Default: at most `MAX_PERIOD`, if the rate permits that. */
  readonly burstPeriod?: number;
  /** Whether its nemesis requests most operations itself, and so needs idle clients. */
  readonly requestsLoad?: true;
}

/** The faults of a slow system last longer, and so do its runs, up to this many seconds. */
export const MAX_SECONDS = 42;

/** CPU time grows with the operations. If the rate would exceed this number, the clients work in bursts, during which faults strike. */
const OPERATIONS = 1_200;

/** The range of the operations per second on a cluster whose module declares no rate. */
const CLUSTER_RATE = { least: 5, most: 25 };

/** Multiplies the rate of a dense load, which races and anomalies of isolation and causality need. */
const DENSE = 4;

/** Faults wait for the next burst, so bursts should be at most this far apart, s. */
const MAX_PERIOD = 0.5;

/** Multiplies the number of clients, and their operations per burst. Most runs have the fewest. */
const FACTORS = [1, 1, 2, 4];

interface LoadSetting extends LoadShape, Subject {
  /** The nodes that have clients. */
  readonly nodes: number;
  readonly slowness: number;
  readonly failover: Nanos;
  /** Whether a node may fall behind the others. */
  readonly holdsNodeBack: boolean;
  /** Whether the load should be steady and have the usual rate, as in the mixed runs of a survey. */
  readonly isPlain: boolean;
}

type Load = Pick<TestSpec, 'concurrency' | 'rate' | 'burst' | 'timeLimit' | 'timeout'>;

/** Draws the clients and their pace. The runs of a system with `slowStart` share a snapshot, so their clients come from `boot`. */
export function drawLoad(shape: LoadSetting, random: RandomStream, boot: RandomStream): Load {
  const { cell, nodes, slowness, burstPeriod, failovers, holdsNodeBack, requestsLoad, isPlain } = shape;
  const { spec: usual, system } = cell;
  const longest =
    failovers === undefined
      ? Math.min(MAX_SECONDS, Math.round(shape.seconds * slowness))
      : Math.min(shape.seconds, Math.ceil((failovers * shape.failover) / SECOND));
  const seconds = logScale(random, Math.ceil((2 * longest) / 3), longest);
  const hasConflicts = failovers !== undefined && isWeaklyConsistent(cell);
  const isDense =
    random.chance(hasConflicts ? 3 / 4 : isTransactional(shape) ? 1 / 2 : 1 / 6) &&
    !(burstPeriod || requestsLoad || isPlain);
  // A single server that starts slowly costs more than its operations.
  const single = Math.max(usual.rate, system.slowStart ? SPEC_DEFAULTS.rate : 0);
  const affordable = (shape.operations ?? OPERATIONS) / seconds;
  const assumed = Math.min(CLUSTER_RATE.most, Math.max(CLUSTER_RATE.least, affordable));
  const busy = nodes === 1 ? single : (shape.deployment.defaults?.rate ?? assumed);
  const rate = Math.ceil(isPlain ? busy : Math.min(busy, affordable) * (isDense ? DENSE : 1));
  const perBurst = MAX_PERIOD * slowness * rate;
  // If a test has few clients by default, more would mostly wait for one lock, and overlap only as a burst begins.
  const fewest = usual.concurrency < 5 ? { clients: 3, burst: 1 } : { clients: 6, burst: 2 };
  // The clients of a shared snapshot must suit every rate.
  const most = system.slowStart ? 2 * fewest.clients : Math.max(fewest.clients, perBurst);
  const suitable = FACTORS.map((factor) => factor * fewest.clients).filter((clients) => clients <= most);
  const early = system.slowStart ? boot : random;
  // Few clients make long sessions, in which updates depend on earlier reads.
  const clientFactor = requestsLoad ? 1.5 : isDense && isWeaklyConsistent(cell) ? 1 / 3 : 1;
  // While one node is held back, each node needs clients of its own, which soon give up on a request that involves that node.
  const several = holdsNodeBack ? Math.ceil(fewest.clients * clientFactor) * nodes : early.pick(suitable);
  // A test whose default is a single client has checks that need one, but only several clients find races.
  const concurrency = usual.concurrency === 1 && early.chance(1 / 2) ? 1 : several;
  const burst =
    burstPeriod === undefined
      ? Math.min(Math.max(1, Math.floor(perBurst / concurrency)), fewest.burst * random.pick(FACTORS))
      : Math.ceil((burstPeriod * slowness * rate) / concurrency);
  // Too few operations would make bursts, and the faults that wait for them, rare.
  const prefersSteady =
    isPlain || perBurst < concurrency || (failovers !== undefined && random.chance(1 / 2));
  const isSteady = requestsLoad || (prefersSteady && rate >= busy && burstPeriod === undefined);
  const patience = Math.round(early.pick(holdsNodeBack ? [1] : [1, 2, 5]) * slowness * SECOND);
  return {
    concurrency,
    rate,
    burst: isSteady ? 0 : burst,
    timeLimit: seconds * SECOND,
    timeout: Math.min(usual.timeout, patience),
  };
}
