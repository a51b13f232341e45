import type { Finding } from './header.ts';

/** Headlines for the anomaly kinds whose names say little to newcomers. */
const HEADLINES: Readonly<Record<string, string>> = {
  'G-single-item': 'Read skew',
  'G-nonadjacent-item': 'Long fork',
  'prefix-violation': 'Long fork',
  G0: 'Write cycle',
  G1a: 'Aborted read',
  G1b: 'Intermediate read',
  G1c: 'Circular information flow',
  'G2-item': 'Write skew',
  CyclicCO: 'Causal cycle',
  CyclicCF: 'No common order of the writes',
  CyclicHB: 'No possible order of the writes',
  NoView: 'No possible order of the writes',
  WriteCORead: 'Read of an overwritten value',
  WriteCOInitRead: 'Missed a known write',
  WriteHBInitRead: 'Missed a known write',
  ThinAirRead: 'Thin-air read',
  nonlinearizable: 'Not linearizable',
  nonsequential: 'Not sequentially consistent',
  'commit-without-yes': 'Committed without a yes vote',
  'elapsed-time': 'Wrong elapsed time',
  unconverged: 'Replicas did not converge',
  failed: 'Test failed',
  unsynchronized: 'Clock not synchronized',
  'in-doubt': 'Transaction in doubt',
};

/** Kinds that are named after the guarantee that was violated. */
const GUARANTEES = new Set([
  ...['agreement', 'validity', 'integrity', 'termination', 'mutual-exclusion', 'token-order'],
  ...['delivery', 'self-delivery', 'delivery-agreement', 'fifo-order', 'causal-order', 'total-order'],
  ...['clock-bound', 'clock-condition', 'time-order', 'session-order', 'list-order', 'arbitration'],
]);

/** Kinds that describe a state of an object: `Lost: x3`, not `Lost of x3`. */
const STATES = new Set([
  ...['nonlinearizable', 'nonsequential', 'unavailable', 'no-progress', 'unconverged', 'in-doubt'],
  ...['lost', 'stale', 'unexpected', 'duplicated', 'duplicate', 'altered', 'out-of-bounds', 'not-held'],
  ...['missing', 'undelivered', 'resurrected', 'misplaced', 'reversed', 'failed', 'crashed'],
  ...['CyclicCF', 'CyclicHB', 'NoView', 'WriteCOInitRead', 'WriteHBInitRead'],
]);

/** Returns a headline in two parts, the kind and the keys: `Stale read of x0`, `Agreement violated for x9`, `Not linearizable: x3`. */
export function headlineOf({ kind, keys }: Pick<Finding, 'kind' | 'keys'>): readonly [string, string] {
  const separator = GUARANTEES.has(kind) ? ' for ' : STATES.has(kind) ? ': ' : ' of ';
  return [`${headline(kind)}${keys.length === 0 ? '' : separator}`, keys.join(', ')];
}

/** The headline for a kind. The `-process` and `-realtime` variants of a cycle use the headline of the plain cycle. */
export function headline(kind: string): string {
  const listedKind = [kind, kind.replace(/-(process|realtime)$/, '')].find((name) =>
    Object.hasOwn(HEADLINES, name),
  );
  if (listedKind !== undefined) return HEADLINES[listedKind]!;
  const plain = kind.replaceAll('-', ' ');
  return `${plain.charAt(0).toUpperCase()}${plain.slice(1)}${GUARANTEES.has(kind) ? ' violated' : ''}`;
}
