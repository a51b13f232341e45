import type { History } from '../../histories/history.ts';
import type { Nanos } from '../../histories/op.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { formatTime, keySuffix, nameOp, narrateOp } from '../history/describe.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import { PeriodicChecker } from '../online.ts';
import { checkFences, checkTokens } from './lock-tokens.ts';

/** Options of `lock`. */
export interface LockOptions {
  /**
   * Whether grants carry fencing tokens that the resource checks. A lease may then expire unnoticed, so two
   * processes may both believe that they hold the lock, and only the writes that the resource accepts are
   * checked. Default false.
   */
  readonly fencing?: boolean;
  /** Whether the holder may acquire the lock again, and must then release it as many times. Default false. */
  readonly reentrant?: boolean;
}

/**
 * Checks mutual exclusion of a lock that is initially free. The key identifies the lock. Operations:
 * `acquire`, which fails if the lock is taken, and `release`. With fencing, `acquire` returns a numeric
 * token, and `write` (value: `{ token, ... }`) is `ok` if the protected resource accepted it. A write may
 * return `{ after }`, the last token that the resource had seen. An acquire that returns `{ token, lease }`
 * is valid for `lease` ns from its invocation.
 *
 * A process definitely holds the lock from the completion of its acquire until it invokes a release or its
 * lease ends. *mutual-exclusion*: the lock was granted while it was definitely held. *not-held*: a release
 * succeeded for a process that did not hold the lock. A history without leases that has neither anomaly is
 * linearizable.
 *
 * If responses have a non-zero `fence`, as in Hazelcast, fences must increase (*token-order*,
 * *repeated-token*), except when the holder acquires the lock again.
 *
 * With fencing, *mutual-exclusion* and *not-held* are not violations, and these are checked instead
 * (Kleppmann, How to do distributed locking, 2016). *repeated-token*: two grants have the same token.
 * *token-order*: a later grant has a lower token. *stale-write*: the resource accepted a write after one with
 * a higher token.
 */
export function lock(options: LockOptions = {}): Checker {
  requireKnownOptions('lock', options, { fencing: 0, reentrant: 0 });
  const kind = options.fencing ? 'lock-fencing' : options.reentrant ? 'lock-reentrant' : 'lock';
  return {
    name: kind,
    about: KINDS[kind],
    looksAt: options.fencing ? FUNCTIONS : ['acquire', 'release'],
    check: (history) => checkLocks(history, kind),
    online() {
      return new PeriodicChecker(this, 'key');
    },
  };
}

const FUNCTIONS = ['acquire', 'release', 'write'];

const KINDS = {
  lock: 'a lock has at most one holder, and only the holder releases it',
  'lock-reentrant': 'a reentrant lock has at most one holder, who releases it as often as it acquired it',
  'lock-fencing': "a lock's fencing tokens increase, and the resource rejects writes with an old token",
} as const;

function checkLocks(history: History, kind: keyof typeof KINDS): Verdict {
  const fencing = kind === 'lock-fencing';
  const findings = new Findings(history);
  const overlaps = new Findings(history);
  const succeeded = new Map<string, number>();
  const ok = (f: string) => succeeded.get(f) ?? 0;
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    for (const { f, outcome } of ops) if (outcome === 'ok') succeeded.set(f, ok(f) + 1);
    const reentrant = kind === 'lock-reentrant';
    checkHolders(history, fencing ? overlaps : findings, ops, reentrant);
    if (fencing) checkTokens(history, findings, ops);
    else checkFences(history, findings, ops, reentrant);
  }
  const vacuous =
    ok('acquire') < 2
      ? ['the lock was granted fewer than two times, so mutual exclusion was not tested']
      : [];
  if (fencing && ok('write') === 0) vacuous.push('no write to the fenced resource succeeded');
  const counts = { grants: ok('acquire'), releases: ok('release') };
  const fenced = { writes: ok('write'), overlaps: overlaps.total('mutual-exclusion') };
  return findings.verdict(kind, {
    compared: { count: ok('acquire'), unit: 'grant' },
    counts: fencing ? { ...counts, ...fenced } : counts,
    vacuous,
  });
}

/**
 * Scans the grants and releases of one lock. A release counts from its invocation and a grant from its
 * completion.
 */
function checkHolders(
  history: History,
  findings: Findings,
  ops: readonly Operation[],
  reentrant: boolean,
): void {
  const moments: { readonly at: number; readonly op: Operation }[] = [];
  /**
   * For each process, the event from which it may hold the lock without a definite grant, as after an
   * indeterminate acquire.
   */
  const mayHoldSince = new Map<number, number>();
  const markPossibleHolder = ({ process, begin }: Operation) =>
    mayHoldSince.set(process, Math.min(begin, mayHoldSince.get(process) ?? begin));
  for (const op of ops) {
    if (op.f === 'acquire' && op.outcome === 'ok') moments.push({ at: op.end, op });
    // A failed release had no effect. An indeterminate one may have taken effect immediately.
    if (op.f === 'release' && op.outcome !== 'fail') moments.push({ at: op.begin, op });
    if (op.f === 'acquire' && op.outcome === 'info') markPossibleHolder(op);
  }
  moments.sort((a, b) => a.at - b.at);
  const releases = releasesByProcess(moments.map(({ op }) => op));
  const held = new Map<number, Operation>();
  /** Number of reentrant acquires by each holder. */
  const reentries = new Map<number, number>();
  const lapsed = new Map<number, Lapse>();
  for (const { op } of moments) {
    if (op.f === 'acquire') {
      // If the lease expired before the response, the process is not a definite holder, but may still release
      // the lock.
      if (leaseEnd(op) <= op.endTime) {
        markPossibleHolder(op);
        continue;
      }
      for (const [process, holder] of held) {
        if (leaseEnd(holder) > op.endTime) continue;
        held.delete(process);
        reentries.delete(process);
        lapsed.set(process, { grant: holder, next: op });
      }
      if (reentrant && held.has(op.process)) {
        reentries.set(op.process, (reentries.get(op.process) ?? 0) + 1);
        continue;
      }
      const holder = held.values().next().value;
      if (holder !== undefined) reportOverlap(history, findings, holder, op, releases);
      held.set(op.process, op);
      lapsed.delete(op.process);
    } else if ((reentries.get(op.process) ?? 0) > 0) {
      reentries.set(op.process, reentries.get(op.process)! - 1);
    } else if (
      !held.delete(op.process) &&
      op.outcome === 'ok' &&
      !(mayHoldSince.get(op.process)! < op.begin)
    ) {
      const lapse = lapsed.get(op.process);
      if (lapse === undefined) reportNotHeld(history, findings, op, releases);
      else reportLapsed(history, findings, op, lapse);
    }
  }
}

/** A grant whose lease had expired when the lock was granted again. */
interface Lapse {
  readonly grant: Operation;
  readonly next: Operation;
}

/** The end of the lease that an acquire returned. Infinite if it has none. */
function leaseEnd({ result, startTime }: Operation): Nanos {
  const lease = typeof result === 'object' && result !== null && 'lease' in result ? result.lease : undefined;
  return typeof lease === 'number' ? startTime + lease : Number.POSITIVE_INFINITY;
}

/** The releases of each process, in order. */
type Releases = ReadonlyMap<number, readonly Operation[]>;

function releasesByProcess(ops: readonly Operation[]): Releases {
  const releases = new Map<number, Operation[]>();
  for (const op of ops) {
    if (op.f !== 'release') continue;
    const own = releases.get(op.process);
    if (own === undefined) releases.set(op.process, [op]);
    else own.push(op);
  }
  return releases;
}

function reportOverlap(
  history: History,
  findings: Findings,
  holder: Operation,
  next: Operation,
  releases: Releases,
): void {
  const release = releases.get(holder.process)?.find((op) => op.begin > holder.end);
  const explain = () => {
    const lease = leaseEnd(holder);
    const until =
      lease < (release?.startTime ?? Number.POSITIVE_INFINITY)
        ? `held its lease until ${formatTime(lease)}`
        : release === undefined
          ? 'never released it'
          : phrase`held it at least until ${nameOp(history, release.event)} began`;
    const again = holder.process === next.process ? 'acquired it again' : 'acquired it too';
    return phrase`${narrateOp(history, holder.event, `acquired the lock${keySuffix(next.key)}`)} and ${until}.
      During that time, ${narrateOp(history, next.event, again)}.`;
  };
  const events = [holder.event, next.event, ...(release === undefined ? [] : [release.event])];
  findings.add('mutual-exclusion', events, explain, next.key);
}

function reportNotHeld(history: History, findings: Findings, release: Operation, releases: Releases): void {
  const earlier = releases.get(release.process)?.findLast((op) => op.begin < release.begin);
  const explain = () => {
    const since =
      earlier === undefined
        ? 'it had never acquired the lock'
        : phrase`it had not acquired the lock again since ${nameOp(history, earlier.event)}`;
    return phrase`${narrateOp(history, release.event, `released the lock${keySuffix(release.key)}`)}, although ${since}.`;
  };
  const events = earlier === undefined ? [release.event] : [earlier.event, release.event];
  findings.add('not-held', events, explain, release.key);
}

function reportLapsed(
  history: History,
  findings: Findings,
  release: Operation,
  { grant, next }: Lapse,
): void {
  const explain = () =>
    phrase`${narrateOp(history, grant.event, `acquired the lock${keySuffix(release.key)}`)}. Its lease expired, and
      ${narrateOp(history, next.event, 'acquired the lock')}. After that, ${narrateOp(history, release.event, 'released the lock')}, although it no longer held it.`;
  findings.add('not-held', [grant.event, next.event, release.event], explain, release.key);
}
