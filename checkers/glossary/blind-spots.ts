/**
 * The kinds of blind spots. Tests accept blind spots by these names, so a name must never change. If a kind has a
 * subject, the full name is `kind:subject`, and the kind alone matches every subject.
 */
export const BLIND_SPOT_KINDS = {
  'unverified-writes': { subject: 'key' },
  'unchecked-guarantee': { subject: 'guarantee' },
  'unused-capability': { subject: 'field' },
  untested: { subject: 'fault or workload' },
  'unchecked-fault': { subject: null },
  'vacuous-check': { subject: 'checker' },
  'unchecked-operations': { subject: null },
  'late-operations': { subject: null },
  'no-operations': { subject: null },
  'client-exit': { subject: null },
  'failed-operations': { subject: null },
  'never-succeeded': { subject: 'operation' },
  'no-updates': { subject: null },
  'empty-reads': { subject: null },
  'missing-result': { subject: 'operation' },
  'incomparable-values': { subject: 'class' },
  unreached: { subject: 'invariant or goal' },
  'unanswered-invariant': { subject: 'invariant' },
  'idle-nemesis': { subject: 'nemesis' },
  'ineffective-fault': { subject: 'fault' },
  'pending-work': { subject: null },
  'returned-false': { subject: null },
  'ignored-error': { subject: null },
  'excused-corruption': { subject: null },
  'excused-assertion': { subject: null },
  'excused-shutdown': { subject: null },
  'uncaught-error': { subject: null },
  'caught-assertion': { subject: null },
  'caught-violation': { subject: 'checker' },
  'killed-assertions': { subject: null },
  'unfinished-command': { subject: 'command' },
  'untried-crash-points': { subject: null },
  'untried-interleavings': { subject: null },
  'low-confidence': { subject: null },
  'fixed-load': { subject: null },
  'unrepeatable-operations': { subject: null },
  'uncompared-state': { subject: null },
  difference: { subject: 'path' },
  'unsupported-feature': { subject: 'feature' },
  nondeterminism: { subject: null },
} as const satisfies Readonly<Record<string, { readonly subject: string | null }>>;

export type BlindSpotKind = keyof typeof BLIND_SPOT_KINDS;

/** The stable name of a blind spot: `unverified-writes`, `idle-nemesis:kill`. */
export type BlindSpotName = BlindSpotKind | `${BlindSpotKind}:${string}`;
