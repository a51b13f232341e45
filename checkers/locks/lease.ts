import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatTime } from '../history/describe.ts';
import { type FaultSpan, faultsOf } from '../history/fault-spans.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';

const FUNCTIONS = ['grant', 'renew', 'revoke', 'exists', 'lock'];

/**
 * Checks leases. The key of an operation is the number of its lease, which is granted once.
 *
 * | function | argument | result |
 * |---|---|---|
 * | `grant` | `{ ttl }`, in ns | |
 * | `renew`, `revoke` | null | fail with `lease-over` if the lease is unknown |
 * | `exists` | null | whether a key that was attached to the lease still exists |
 * | `lock` | null | `{ revision, owner }`: the lease that owned the lock at the revision of the grant, or null |
 *
 * A lease that has ended stays ended, a lease lasts for its time to live unless it is revoked, and a lock is granted only to its owner.
 */
export function lease(): Checker {
  return {
    name: 'lease',
    about: 'a lease lasts for its time to live, never returns once it has ended, and gets no lock after that',
    looksAt: FUNCTIONS,
    check: checkLeases,
  };
}

function checkLeases(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { granted: 0, ended: 0 };
  for (const [key, operations] of operationsByKey(history, FUNCTIONS)) {
    for (const op of operations) {
      if (op.f !== 'lock' || op.outcome !== 'ok') continue;
      const { revision, owner } = op.result as { readonly revision: number; readonly owner: unknown };
      if (owner === key) continue;
      const owned = owner === null ? 'no lease owned it' : `lease ${owner} owned it`;
      const message = () =>
        phrase`${describeOp(history, op.event)} was granted the lock at revision ${revision}, but ${owned} then.`;
      findings.add('lock-without-lease', [op.event], message, key);
    }
    const grant = operations.find(({ f, outcome }) => f === 'grant' && outcome === 'ok');
    if (grant === undefined) continue;
    counts.granted++;
    const later = operations.filter(({ begin }) => begin > grant.end);
    const [end] = later.filter((op) => showsEnd(history, op)).sort((a, b) => a.end - b.end);
    if (end === undefined) continue;
    counts.ended++;
    // A deposed leader answers renewals from its own state, until it learns that it was deposed.
    const isDoubtful = (op: Operation) => op.f === 'renew' && faultsDuring(history, grant, op).length > 0;
    const revived = later.find((op) => op.begin > end.end && showsLife(op) && !isDoubtful(op));
    if (revived !== undefined)
      findings.add(
        'lease-revived',
        [end.event, revived.event],
        () =>
          phrase`Lease ${key} had ended, as ${describeOp(history, end.event)} shows, but was alive later: ${describeOp(history, revived.event)}.`,
        key,
      );
    if (!operations.some(({ f, outcome, begin }) => f === 'revoke' && outcome !== 'fail' && begin < end.end))
      checkExpiry(history, { grant, later, end }, findings);
  }
  return findings.verdict('lease', { counts, vacuous: counts.ended === 0 ? ['no lease ever ended'] : [] });
}

/** A renewal that fails proves nothing: a new leader may still extend a lease that has expired but is not yet revoked. */
function showsEnd(history: History, { f, outcome, result, event }: Operation): boolean {
  if (f === 'exists') return outcome === 'ok' && result === false;
  return (
    f === 'revoke' && (outcome === 'ok' || (outcome === 'fail' && history.error(event) === 'lease-over'))
  );
}

function showsLife({ f, outcome, result }: Operation): boolean {
  return outcome === 'ok' && (f !== 'exists' || result === true);
}

/** The faults between the invocation of one operation and the completion of another. */
function faultsDuring(history: History, first: Operation, last: Operation): FaultSpan[] {
  return faultsOf(history).spans.filter(({ begin, end }) => begin <= last.endTime && end >= first.startTime);
}

/** The operations of a lease that nobody revoked. */
interface Expired {
  readonly grant: Operation;
  readonly later: readonly Operation[];
  readonly end: Operation;
}

function checkExpiry(history: History, { grant, later, end }: Expired, findings: Findings): void {
  const faults = faultsDuring(history, grant, end);
  if (faults.some(({ kind }) => kind.startsWith('clock/'))) return;
  // Renewals need not be replicated, so a fault may lose them.
  const renewals =
    faults.length > 0 ? [] : later.filter(({ f, outcome }) => f === 'renew' && outcome === 'ok');
  const last = renewals.findLast((renewal) => renewal.begin < end.end) ?? grant;
  const due = last.startTime + (grant.argument as { readonly ttl: number }).ttl;
  if (end.endTime >= due) return;
  findings.add(
    'early-expiry',
    [last.event, end.event],
    () =>
      phrase`Lease ${grant.key} was valid until ${formatTime(due)} by ${describeOp(history, last.event)}, and nobody revoked it,
        but it had ended earlier: ${describeOp(history, end.event)}.`,
    grant.key,
  );
}
