import { brokenWith, type ConsistencyModel, SESSION_GUARANTEES } from './models.ts';

/**
 * The weakest models that each anomaly refutes, most severe anomaly first. All stronger models are refuted
 * too. Reading a value that cannot have been written yet also refutes the session guarantees, in any order of
 * the writes.
 */
export const REFUTES = {
  // Adya 1999, section 3. The last two can only be found with lists or with assumed version orders.
  G0: ['read-uncommitted'],
  'duplicate-elements': ['read-uncommitted', 'PRAM'],
  'cyclic-versions': ['read-uncommitted'],
  // Adya's G1 in all its forms, and reads of impossible values (Kingsbury and Alvaro 2020, section 4).
  'garbage-read': ['read-committed', 'PRAM', ...SESSION_GUARANTEES],
  'dirty-update': ['read-committed'],
  G1a: ['read-committed', 'PRAM', ...SESSION_GUARANTEES],
  G1b: ['read-committed', 'PRAM'],
  'future-read': ['read-committed', 'PRAM', ...SESSION_GUARANTEES],
  'incompatible-order': ['read-committed'],
  G1c: ['read-committed'],
  // Bailis et al. 2014 and Cerone et al. 2015: partially visible transactions.
  'observed-transaction-vanishes': ['monotonic-atomic-view'],
  internal: ['read-atomic', 'PRAM'],
  'fractured-read': ['read-atomic'],
  'causality-violation': ['causal-cerone'],
  'lost-update': ['cursor-stability', 'update-atomic'],
  'update-atomic-violation': ['update-atomic'],
  // Adya 1999, section 4.
  'G-single-item': ['consistent-view', 'repeatable-read'],
  'prefix-violation': ['prefix'],
  'G-nonadjacent-item': ['snapshot-isolation', 'repeatable-read'],
  'G-update': ['update-serializable'],
  'G2-item': ['serializable', 'repeatable-read'],
  // Variants that involve session order.
  'G0-process': ['strong-session-read-uncommitted'],
  'G1c-process': ['strong-session-read-committed'],
  'read-your-writes-violation': ['read-your-writes', 'PRAM'],
  'monotonic-reads-violation': ['monotonic-reads', 'PRAM'],
  'monotonic-writes-violation': ['monotonic-writes', 'PRAM'],
  'writes-follow-reads-violation': ['writes-follow-reads'],
  // Sessions that disagree on the order of two writes, which PRAM allows.
  'read-your-writes-cycle': ['read-your-writes'],
  'monotonic-reads-cycle': ['monotonic-reads'],
  'monotonic-writes-cycle': ['monotonic-writes'],
  'observed-transaction-vanishes-process': ['strong-session-monotonic-atomic-view'],
  'fractured-read-process': ['strong-session-read-atomic'],
  'PRAM-violation': ['PRAM'],
  'causality-violation-process': ['causal'],
  'G-single-item-process': ['strong-session-snapshot-isolation'],
  'G-nonadjacent-item-process': ['strong-session-snapshot-isolation'],
  'G2-item-process': ['strong-session-serializable'],
  // Variants that involve real-time order: one transaction was acknowledged before another began.
  'G0-realtime': ['strong-read-uncommitted'],
  'G1c-realtime': ['strong-read-committed'],
  'G-single-item-realtime': ['strong-snapshot-isolation'],
  'G-nonadjacent-item-realtime': ['strong-snapshot-isolation'],
  'G2-item-realtime': ['strict-serializable'],
} as const satisfies Record<string, readonly ConsistencyModel[]>;

/** Standard name of an anomaly that a consistency model forbids. */
export type AnomalyKind = keyof typeof REFUTES;

/** Anomalies by severity, the worst first. */
export const ANOMALY_KINDS = Object.keys(REFUTES) as readonly AnomalyKind[];

/** Returns every model that an anomaly of this kind refutes. */
export function refutedBy(kind: AnomalyKind): ReadonlySet<ConsistencyModel> {
  if (!refutedCache.has(kind)) refutedCache.set(kind, brokenWith(REFUTES[kind]));
  return refutedCache.get(kind)!;
}

/**
 * Whether a read of a transaction's write proves that the transaction committed. This is false for models that allow
 * aborted reads, where an indeterminate transaction may have aborted after it was read.
 */
export function readsProveCommits(model: ConsistencyModel): boolean {
  return refutedBy('G1a').has(model);
}

/** Cache for `refutedBy`. It is filled lazily to save start-up time, since every command loads this module. */
const refutedCache = new Map<keyof typeof REFUTES, ReadonlySet<ConsistencyModel>>();
