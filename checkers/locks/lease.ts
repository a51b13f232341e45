import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import { blindSpot, blindSpotsIn, blindSpotVerdictFields } from '../blind-spot.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatTime, nameOp } from '../history/describe.ts';
import { type Disturbance, damagesFiles, disturbancesOf } from '../history/disturbances.ts';
import { hadEffect } from '../history/fault-spans.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { type Phrase, phrase } from '../history/phrase.ts';
import { LeaseFaults } from './lease-faults.ts';

const FUNCTIONS = ['grant', 'renew', 'revoke', 'exists', 'lock'];

/** The default grace period. It leaves time for an election, and for a second attempt to revoke the lease. */
export const EXPIRY_GRACE: Nanos = 10e9;

/** Options of `lease`. */
export interface LeaseOptions {
  /** How long a lease may outlive its time to live, in ns. Default: 10 s. */
  readonly grace?: Nanos | undefined;
  /**
   * Whether a renewal may succeed within `grace` after the lease was revoked. With `FastLeaseKeepAlive`, the default since etcd 3.7, the
   * leader renews a lease without first applying the committed revocations.
   */
  readonly staleRenewals?: boolean | undefined;
}

/** The state that the checks of all leases share. */
interface Checks {
  readonly history: History;
  readonly findings: Findings;
  readonly faults: LeaseFaults;
  readonly grace: Nanos;
  readonly staleRenewals: boolean;
}

/** An acknowledged grant, and the operations on its lease that began after it. */
interface Lease {
  readonly grant: Operation;
  readonly later: readonly Operation[];
}

/**
 * Checks leases. The key of an operation is the number of its lease, which is granted once.
 *
 * | function | argument | result |
 * |---|---|---|
 * | `grant` | `{ ttl }`, in ns | optionally `{ ttl }`: the time to live that the server has granted |
 * | `renew`, `revoke` | null | fail with `lease-over` if the lease is unknown |
 * | `exists` | null | whether a key that was attached to the lease still exists |
 * | `lock` | null | `{ revision, owner }`: the lease that owned the lock at the revision of the grant, or null |
 *
 * A lease that has ended stays ended, a lease lasts for its time to live unless it is revoked, it expires soon after that, and a
 * lock is granted only to its owner.
 */
export function lease(options: LeaseOptions = {}): Checker {
  return {
    name: 'lease',
    about: options.staleRenewals
      ? 'as lease, but a renewal may succeed shortly after the revocation, as in etcd 3.7'
      : 'a lease lasts for its time to live, then expires, never returns once it has ended, and gets no lock after that',
    looksAt: FUNCTIONS,
    check: (history) => checkLeases(history, options),
  };
}

/** Damaged files could excuse any later anomaly on any node, so an anomaly without another excuse is a blind spot. */
function checkLeases(history: History, options: LeaseOptions): Verdict {
  const faults = disturbancesOf(history).filter((fault) => !damagesFiles(fault) || hadEffect(fault, history));
  const verdict = checkUnder(faults, history, options);
  const damage = faults.find(damagesFiles);
  if (damage === undefined || verdict.valid !== true) return verdict;
  const otherFaults = faults.filter((fault) => !damagesFiles(fault));
  const [excused] = checkUnder(otherFaults, history, options).anomalies;
  if (excused === undefined) return verdict;
  const text = `only an earlier ${damage.kind} on ${damage.node ?? 'some node'} excuses a ${excused.kind} anomaly: ${excused.message}`;
  return {
    ...verdict,
    ...blindSpotVerdictFields([...blindSpotsIn(verdict), blindSpot('excused-corruption', text)]),
  };
}

function checkUnder(
  faults: readonly Disturbance[],
  history: History,
  { grace = EXPIRY_GRACE, staleRenewals = false }: LeaseOptions,
): Verdict {
  const findings = new Findings(history);
  const checks = { history, findings, faults: new LeaseFaults(history, faults), grace, staleRenewals };
  const counts = { granted: 0, ended: 0 };
  for (const [, operations] of operationsByKey(history, FUNCTIONS)) {
    for (const op of operations)
      if (op.f === 'lock' && op.outcome === 'ok') checkLock(checks, op, operations);
    const grant = operations.find(({ f, outcome }) => f === 'grant' && outcome === 'ok');
    if (grant === undefined) continue;
    counts.granted++;
    const later = operations.filter(({ begin }) => begin > grant.end);
    const [end] = later.filter((op) => showsEnd(history, op)).sort((a, b) => a.end - b.end);
    checkLateExpiry(checks, {
      grant,
      later: later.filter(({ begin }) => begin < (end?.end ?? history.length)),
    });
    if (end === undefined) continue;
    counts.ended++;
    const isRevoked = operations.some(
      ({ f, outcome, begin }) => f === 'revoke' && outcome !== 'fail' && begin < end.end,
    );
    checkRevival(checks, { grant, later }, end, isRevoked);
    if (!isRevoked) checkEarlyExpiry(checks, { grant, later }, end);
  }
  return findings.verdict('lease', {
    counts,
    compared: { count: counts.granted, unit: 'lease' },
    vacuous: counts.ended === 0 ? ['no lease expired or was revoked'] : [],
  });
}

/** A lock must belong to its lease at the revision of the grant. The counterexample also shows what may have ended the lease. */
function checkLock({ history, findings }: Checks, lock: Operation, ofLease: readonly Operation[]): void {
  const { key, result } = lock;
  const { revision, owner } = result as { readonly revision: number; readonly owner: unknown };
  if (owner === key) return;
  const earlier = ofLease.filter(({ begin }) => begin < lock.end);
  const revoke = earlier.find(({ f, outcome }) => f === 'revoke' && outcome !== 'fail');
  const extension = earlier.findLast(
    ({ f, outcome }) => (f === 'grant' || f === 'renew') && outcome === 'ok',
  );
  const cause = revoke ?? extension;
  const owned = owner === null ? 'no lease owned the lock' : `lease ${owner} owned the lock`;
  const message = () => {
    const granted = phrase`${nameOp(history, lock.event, 'lock request')} for lease ${key} was granted at revision ${revision}, but at that revision ${owned}.`;
    if (cause === undefined) return granted;
    return cause === revoke
      ? phrase`${granted} Before the lock request completed, ${nameOf(history, cause)} asked to end the lease.`
      : phrase`${granted} The lease was last extended by ${nameOf(history, cause)}, and no client had revoked it.`;
  };
  findings.add('lock-without-lease', [...(cause ? [cause.event] : []), lock.event], message, key);
}

function checkRevival(checks: Checks, { grant, later }: Lease, end: Operation, isRevoked: boolean): void {
  const { history, findings, faults, grace, staleRenewals } = checks;
  const mayBeStale = (op: Operation): boolean =>
    op.f === 'renew' && isRevoked && op.startTime <= end.endTime + grace;
  // A deposed leader handles renewals from its local state, until it learns that it was deposed.
  const isExcused = (op: Operation): boolean =>
    (staleRenewals && mayBeStale(op)) ||
    (op.f === 'renew' && faults.mayHaveDeposed(op.startTime, op.endTime));
  const revived = later.find((op) => op.begin > end.end && showsLife(op) && !isExcused(op));
  if (revived === undefined) return;
  const hint = mayBeStale(revived)
    ? ' If the server permits this, as etcd 3.7 does, set the workload parameter stale-renewals or use the checker lease-stale-renewals.'
    : '';
  findings.add(
    'lease-revived',
    [end.event, revived.event],
    () =>
      phrase`${nameOf(history, end)} shows that lease ${grant.key} had ended. But later, ${nameOf(history, revived)} shows that the
        lease was valid again.${hint}`,
    grant.key,
  );
}

/**
 * Whether an operation shows that the lease has ended. A failed renewal does not: a new leader may still
 * extend an expired lease that is not yet revoked.
 */
function showsEnd(history: History, { f, outcome, result, event }: Operation): boolean {
  if (f === 'exists') return outcome === 'ok' && result === false;
  return (
    f === 'revoke' && (outcome === 'ok' || (outcome === 'fail' && history.error(event) === 'lease-over'))
  );
}

function showsLife({ f, outcome, result }: Operation): boolean {
  return outcome === 'ok' && (f !== 'exists' || result === true);
}

/** An acknowledged renewal holds through crashes, partitions and pauses. Only a clock that gains time excuses an early expiry, by that gain. */
function checkEarlyExpiry(
  { history, findings, faults }: Checks,
  { grant, later }: Lease,
  end: Operation,
): void {
  const renewals = later.filter(
    ({ f, outcome, begin }) => f === 'renew' && outcome === 'ok' && begin < end.end,
  );
  const last = renewals.at(-1) ?? grant;
  const due = last.startTime + ttlOf(grant);
  const gain = faults.clockGain(last.startTime, end.endTime);
  if (end.endTime + gain >= due) return;
  const clocks = gain === 0 ? '' : ` Clock faults explain at most ${formatTime(gain)} of this early expiry.`;
  findings.add(
    'early-expiry',
    [last.event, end.event],
    () =>
      phrase`${nameOp(history, last.event)} gave lease ${grant.key} a time to live of ${formatTime(ttlOf(grant))}, and no client
        revoked the lease, so it should have lasted until time ${formatTime(due)}. But ${nameOf(history, end)} shows that it had already ended.${clocks}`,
    grant.key,
  );
}

/** Tracks the latest time at which the lease can expire. Renewals and faults postpone that time only if they begin before it. */
function checkLateExpiry({ history, findings, faults, grace }: Checks, { grant, later }: Lease): void {
  const ttl = ttlOf(grant);
  let last = grant;
  /** The latest time at which the time to live can have been restarted. */
  let restarted = grant.endTime;
  let next = 0;
  for (const op of later) {
    const { extensions } = faults;
    for (; next < extensions.length && extensions[next]!.begin <= restarted + ttl + grace; next++)
      restarted = Math.max(restarted, extensions[next]!.end);
    if (op.startTime > restarted + ttl + grace) {
      if (!showsLife(op)) continue;
      const [by, due] = [last, restarted + ttl];
      findings.add(
        'late-expiry',
        [by.event, op.event],
        () =>
          phrase`Lease ${grant.key} had a time to live of ${formatTime(ttl)}, and was last extended by ${nameOp(history, by.event)}.
            Allowing for faults, it was due to expire by ${formatTime(due)}, but ${nameOf(history, op)} shows that it was
        still valid more than ${formatTime(grace)} later.`,
        grant.key,
      );
      return;
    }
    // A lock service may keep the lease of a waiting client alive.
    if (op.f !== 'lock' && (op.f !== 'renew' || op.outcome === 'fail')) continue;
    last = op;
    // A request without a response may arrive just before the expiry.
    restarted =
      op.outcome === 'info' ? Math.max(restarted + ttl, op.startTime) : Math.max(restarted, op.endTime);
  }
}

function ttlOf({ argument, result }: Operation): Nanos {
  return (
    (result as { readonly ttl?: Nanos } | null | undefined)?.ttl ?? (argument as { readonly ttl: Nanos }).ttl
  );
}

function nameOf(history: History, { event, f }: Operation): Phrase {
  return nameOp(history, event, f === 'exists' ? 'lookup' : `${f} request`);
}
