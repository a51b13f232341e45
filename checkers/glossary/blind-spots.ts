/** The groups of blind spots, which are what users see. All but the last make a pass `unknown`. */
export const BLIND_SPOT_GROUPS = [
  'possible-violation',
  'nothing-checked',
  'no-fault',
  'incomplete-search',
] as const;

export type BlindSpotGroup = (typeof BLIND_SPOT_GROUPS)[number];

/**
 * The kinds of blind spots. Tests accept blind spots by these names, so a name must never change. If a kind has a
 * subject, the full name is `kind:subject`, and the kind alone matches every subject. A kind without a group is a
 * detail, which only strict mode rejects.
 */
export const BLIND_SPOT_KINDS = {
  'unverified-writes': { subject: 'key', group: null },
  'unchecked-guarantee': { subject: 'guarantee', group: 'nothing-checked' },
  'unused-capability': { subject: 'field', group: null },
  untested: { subject: 'fault or workload', group: 'incomplete-search' },
  'unchecked-fault': { subject: null, group: 'nothing-checked' },
  'vacuous-check': { subject: 'checker', group: 'nothing-checked' },
  'unchecked-operations': { subject: null, group: 'nothing-checked' },
  'late-operations': { subject: null, group: 'nothing-checked' },
  'no-operations': { subject: null, group: 'nothing-checked' },
  'client-exit': { subject: null, group: null },
  'failed-operations': { subject: null, group: null },
  'few-successes': { subject: null, group: 'nothing-checked' },
  'never-succeeded': { subject: 'operation', group: 'nothing-checked' },
  'no-updates': { subject: null, group: 'nothing-checked' },
  'empty-reads': { subject: null, group: 'nothing-checked' },
  'missing-result': { subject: 'operation', group: 'nothing-checked' },
  'incomparable-values': { subject: 'class', group: 'nothing-checked' },
  unreached: { subject: 'invariant or goal', group: 'incomplete-search' },
  'unanswered-invariant': { subject: 'invariant', group: 'nothing-checked' },
  'idle-nemesis': { subject: 'nemesis', group: 'no-fault' },
  'ineffective-fault': { subject: 'fault', group: null },
  'pending-work': { subject: null, group: 'nothing-checked' },
  'returned-false': { subject: null, group: 'possible-violation' },
  'ignored-error': { subject: null, group: null },
  'excused-corruption': { subject: null, group: 'possible-violation' },
  'excused-assertion': { subject: null, group: 'possible-violation' },
  'excused-shutdown': { subject: null, group: null },
  'uncaught-error': { subject: null, group: 'possible-violation' },
  'caught-assertion': { subject: null, group: 'possible-violation' },
  'caught-violation': { subject: 'checker', group: 'possible-violation' },
  'killed-assertions': { subject: null, group: 'possible-violation' },
  'truncated-history': { subject: null, group: 'possible-violation' },
  'unfinished-command': { subject: 'command', group: 'incomplete-search' },
  'untried-crash-points': { subject: null, group: 'incomplete-search' },
  'untried-interleavings': { subject: null, group: 'incomplete-search' },
  'low-confidence': { subject: null, group: 'incomplete-search' },
  'fixed-load': { subject: null, group: 'incomplete-search' },
  'unrepeatable-operations': { subject: null, group: 'incomplete-search' },
  'uncompared-state': { subject: null, group: 'incomplete-search' },
  difference: { subject: 'path', group: null },
  'unsupported-feature': { subject: 'feature', group: null },
  nondeterminism: { subject: null, group: null },
} as const satisfies Readonly<
  Record<string, { readonly subject: string | null; readonly group: BlindSpotGroup | null }>
>;

export type BlindSpotKind = keyof typeof BLIND_SPOT_KINDS;

/** The stable name of a blind spot: `unverified-writes`, `idle-nemesis:kill`. */
export type BlindSpotName = BlindSpotKind | `${BlindSpotKind}:${string}`;

/** The end of the description of an invariant that was not evaluated. Stored runs distinguish it from a missed goal only by this text. */
export const NEVER_CHECKED = 'was never checked';

/** The start of the description of `unverified-writes` if no write at all was verified. */
export const NOTHING_READ = 'no read succeeded';

/** The start of the description of `pending-work` if the test had verified something, so that the work is probably a client's loop. */
export const AFTER_CHECKS = 'after its checks, ';

/** A part of the description of `unchecked-guarantee` if only other workloads or faults of a campaign could check the guarantee. */
export const NO_RUN_CHECKED = 'but no run checked it';

/** Returns the group of a blind spot, or null for a detail. */
export function groupOf({
  name,
  text,
}: {
  readonly name: string;
  readonly text: string;
}): BlindSpotGroup | null {
  const kind = name.split(':')[0]!;
  if (kind === 'unreached' && text.endsWith(NEVER_CHECKED)) return 'nothing-checked';
  if (kind === 'unverified-writes' && text.startsWith(NOTHING_READ)) return 'nothing-checked';
  if (kind === 'unchecked-guarantee' && text.includes(NO_RUN_CHECKED)) return 'incomplete-search';
  if (kind === 'pending-work' && text.startsWith(AFTER_CHECKS)) return null;
  if (/^ineffective-fault:(maintenance\/(upgrade|procedure)|sabotage|power-loss)/.test(name))
    return 'no-fault';
  return Object.hasOwn(BLIND_SPOT_KINDS, kind) ? BLIND_SPOT_KINDS[kind as BlindSpotKind].group : null;
}
