import { formatDuration, type Nanos } from './nanos.ts';

/** The assumptions that a system makes about the network, node failures and timing. */
export interface SystemModel {
  /**
   * `reliable`: every message arrives. `fair-loss`: messages may be lost, duplicated or reordered. `arbitrary`:
   * they may also be forged.
   */
  readonly network: 'reliable' | 'fair-loss' | 'arbitrary';
  /** `crash-stop`: a node that dies stays dead; `crash-recovery`: it may come back with its disk; `byzantine`: it may lie. */
  readonly nodes: 'crash-stop' | 'crash-recovery' | 'byzantine';
  /** `synchronous`: known bounds always hold; `partially-synchronous`: after some time; `asynchronous`: never. */
  readonly timing: 'synchronous' | 'partially-synchronous' | 'asynchronous';
  /**
   * Maximum offset of any wall clock from true time, in ns. If omitted, the offset is unbounded in an
   * asynchronous model, and clocks never jump in the other models. For a nemesis: the largest offset that it
   * causes.
   */
  readonly clockError?: Nanos | undefined;
}

export const NETWORK_MODELS = ['reliable', 'fair-loss', 'arbitrary'] as const;
export const NODE_MODELS = ['crash-stop', 'crash-recovery', 'byzantine'] as const;
export const TIMING_MODELS = ['synchronous', 'partially-synchronous', 'asynchronous'] as const;

/** A short definition of each network, node and timing model. */
export const MODEL_TERMS: Readonly<
  Record<SystemModel['network'] | SystemModel['nodes'] | SystemModel['timing'], string>
> = {
  reliable: 'every message arrives exactly once and unchanged, but may be delayed or reordered',
  'fair-loss':
    'messages may be lost, duplicated and reordered, but a message that is retransmitted often enough eventually arrives',
  arbitrary: 'messages may be lost, duplicated, reordered, altered or forged',
  'crash-stop': 'a node works correctly until it crashes, and never restarts',
  'crash-recovery': 'a crashed node may restart; it keeps its disk and loses its memory',
  byzantine: 'a faulty node may behave arbitrarily, including lying and colluding with other nodes',
  synchronous: 'message delays and the speed of nodes have known bounds, which always hold',
  'partially-synchronous':
    'message delays and the speed of nodes are bounded, but only after some unknown time',
  asynchronous:
    'message delays and node pauses are unbounded, so a slow node cannot be distinguished from a crashed node',
};

/** The most benign model, which permits the fewest faults. */
export const BENIGN: SystemModel = { network: 'reliable', nodes: 'crash-stop', timing: 'synchronous' };

/** Returns the parts of `needed` that the model does not allow, such as `network arbitrary`. */
export function beyond(model: SystemModel, needed: SystemModel): string[] {
  const out: string[] = [];
  if (NETWORK_MODELS.indexOf(needed.network) > NETWORK_MODELS.indexOf(model.network))
    out.push(`network ${needed.network}`);
  if (NODE_MODELS.indexOf(needed.nodes) > NODE_MODELS.indexOf(model.nodes)) out.push(`nodes ${needed.nodes}`);
  if (TIMING_MODELS.indexOf(needed.timing) > TIMING_MODELS.indexOf(model.timing))
    out.push(`timing ${needed.timing}`);
  const { clockError = 0 } = needed;
  if (clockError > clockErrorOf(model)) out.push(`clock-error ${formatDuration(clockError)}`);
  return out;
}

/** Returns the maximum offset of a wall clock from true time that a model allows. */
function clockErrorOf({ timing, clockError }: SystemModel): Nanos {
  return clockError ?? (timing === 'asynchronous' ? Number.POSITIVE_INFINITY : 0);
}

/** Returns the most benign model that permits everything that either model permits. */
export function combineModels(a: SystemModel, b: SystemModel): SystemModel {
  const max = <T>(order: readonly T[], x: T, y: T): T => (order.indexOf(x) >= order.indexOf(y) ? x : y);
  const clockError = Math.max(clockErrorOf(a), clockErrorOf(b));
  return {
    ...(clockError > 0 && Number.isFinite(clockError) ? { clockError } : {}),
    network: max(NETWORK_MODELS, a.network, b.network),
    nodes: max(NODE_MODELS, a.nodes, b.nodes),
    timing: max(TIMING_MODELS, a.timing, b.timing),
  };
}

/** Formats a model: `fair-loss / crash-recovery / asynchronous`. */
export function formatModel(model: SystemModel): string {
  const { network, nodes, timing, clockError } = model;
  const clocks =
    clockError === undefined || timing === 'asynchronous'
      ? ''
      : `, clocks within ${formatDuration(clockError)}`;
  return `${network} / ${nodes} / ${timing}${clocks}`;
}
