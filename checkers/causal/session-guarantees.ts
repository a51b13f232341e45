import { UsageError } from '../../src/core/errors/usage-error.ts';
import { didYouMean } from '../../src/core/text/did-you-mean.ts';
import type { Checker } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { NO_FUTURE_READS } from '../glossary/guarantees.ts';
import { joined, phrase } from '../history/phrase.ts';
import { requireKnownOptions } from '../known-options.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { edgesOf, type Step } from './edges.ts';
import { describe, eventsOf, narrate, processOf, valueText, writeName } from './explain.ts';
import {
  type GuaranteeViolation,
  guaranteeViolations,
  type SessionGuarantee,
} from './guarantee-violations.ts';
import { contradictionText, type Narration } from './missed-write.ts';
import { type SessionModel, sessionChecker } from './session-checker.ts';
import { INITIAL, type Sessions } from './sessions.ts';
import { operationsOf, writeOrderCycle, writeOrderText } from './write-order.ts';

export const SESSION_GUARANTEES: readonly SessionGuarantee[] = [
  'read-your-writes',
  'monotonic-reads',
  'monotonic-writes',
  'writes-follow-reads',
];

const ABOUT: Readonly<Record<SessionGuarantee, string>> = {
  'read-your-writes': 'a session sees what it wrote',
  'monotonic-reads': 'once a session has seen a write, its later reads see it too',
  'monotonic-writes': 'a session that sees a write also sees the earlier writes of its writer',
  'writes-follow-reads': 'a session that sees a write also sees the writes that its writer had read',
};

/**
 * One session guarantee, or all four, each reported on its own, for keyed registers. Operations as for
 * `causal`.
 *
 * Each guarantee defines the writes that a read must see. *read-your-writes*: the session's earlier writes.
 * *monotonic-reads*: the writes that the session has already read. *monotonic-writes*: for each write that
 * the session has read, the writer's earlier writes. *writes-follow-reads*: for each write that the session
 * has read, the writes that the writer had read before, and that write itself if both have the same key.
 *
 * The guarantees hold if one order of the writes to each key lets every read return the last write it must see
 * or a later one, and the initial value only if it must see none. The order must respect every session's write
 * order, and for writes-follow-reads put a write after the writes that its session had read. A session's own
 * reads must always allow that for its own writes. Causal convergence implies all four. CC, causal memory and
 * PRAM imply none, because they let sessions disagree on the order of concurrent writes.
 */
export function sessionGuarantees(
  guarantees: readonly SessionGuarantee[] = SESSION_GUARANTEES,
  initial: InitialValues = {},
): Checker {
  requireGuarantees(guarantees);
  requireKnownOptions('sessionGuarantees', initial, { initial: 0, initialKeys: 0 });
  const [only] = guarantees;
  const single = guarantees.length === 1 && only !== undefined;
  const name = single ? only : 'session-guarantees';
  const model: SessionModel = {
    name,
    about: single
      ? `${ABOUT[only]} (registers)`
      : 'the four session guarantees of registers, under one order of the writes',
    mustSee: guarantees,
    ordersInitialReads: false,
    forSets: guarantees,
    check(sessions, findings, { bytes }, _isAttempt, isPreliminary) {
      const kept = guarantees.filter((guarantee) => {
        const violations = guaranteeViolations(guarantee, sessions);
        for (const violation of violations) report(findings, sessions, guarantee, violation);
        return violations.length === 0;
      });
      return isPreliminary ? undefined : checkWriteOrder(kept, sessions, findings, bytes);
    },
  };
  return sessionChecker(model, initial);
}

/** Reports the guarantees that no order of the writes satisfies, alone or else together. Returns a reason if it could not finish. */
function checkWriteOrder(
  guarantees: readonly SessionGuarantee[],
  sessions: Sessions,
  findings: Findings,
  bytes: number,
): string | undefined {
  const joint = writeOrderCycle(guarantees, sessions, bytes);
  if (joint === undefined) return undefined;
  if (guarantees.length > 1)
    for (const guarantee of guarantees) checkWriteOrder([guarantee], sessions, findings, bytes);
  if (joint === 'too-large')
    return `the order of the writes needs more than the ${bytes} bytes of the budget`;
  if (guarantees.length > 1 && findings.any) return undefined;
  findings.add(
    joint.find(({ guarantee }) => guarantee !== undefined)!.guarantee!,
    eventsOf(sessions, operationsOf(joint)).sort((a, b) => a - b),
    () => writeOrderText(narrationOf(sessions), joint),
    sessions.history.key(sessions.event[joint[0]!.write]!),
  );
  return undefined;
}

function narrationOf(sessions: Sessions): Narration {
  return {
    did: (op) => narrate(sessions, op),
    name: (op) => writeName(sessions, op),
    value: (op) => valueText(sessions, op),
    process: (op) => processOf(sessions, op),
  };
}

function reportCycle(
  findings: Findings,
  sessions: Sessions,
  guarantee: SessionGuarantee,
  cycle: readonly number[],
): void {
  const explain = () => {
    if (cycle.length === 1)
      return phrase`${narrate(sessions, cycle[0]!)}, but it had already read that value.`;
    const steps = cycle.map((write, i) => {
      const next = cycle[(i + 1) % cycle.length]!;
      return phrase`${describe(sessions, write)} must precede ${describe(sessions, next)}`;
    });
    return phrase`${joined(steps, '. ')}. In each pair, the process that issued the second write had already issued or read the first.
      These constraints form a cycle, so no order of the writes satisfies them.`;
  };
  const why = ', because the process that issued the second write had already issued or read the first';
  const steps = cycle.map((from, i): Step => {
    return { from, to: cycle[(i + 1) % cycle.length]!, kind: 'causal', why };
  });
  const key = sessions.history.key(sessions.event[cycle[0]!]!);
  findings.add(guarantee, eventsOf(sessions, cycle), explain, key, () => ({
    edges: edgesOf(sessions, steps),
    guarantee: cycle.length === 1 ? NO_FUTURE_READS : undefined,
  }));
}

function report(
  findings: Findings,
  sessions: Sessions,
  guarantee: SessionGuarantee,
  violation: GuaranteeViolation,
): void {
  const { history, event, writer } = sessions;
  if ('cycle' in violation) {
    reportCycle(findings, sessions, guarantee, violation.cycle);
    return;
  }
  if ('futureRead' in violation) {
    const { futureRead } = violation;
    const write = writer[futureRead]!;
    const explain = () =>
      phrase`${describe(sessions, futureRead)} returned a value that its own process wrote only later: ${describe(sessions, write)}.`;
    findings.add(
      guarantee,
      eventsOf(sessions, [futureRead, write]),
      explain,
      history.key(event[futureRead]!),
      () => ({ guarantee: NO_FUTURE_READS }),
    );
    return;
  }
  const { read, missed, reason, earlier } = violation.contradiction;
  const write = writer[read]!;
  const explain = () =>
    contradictionText(narrationOf(sessions), sessions, guarantee, violation.contradiction);
  const core = [missed, write, read, ...(earlier === undefined ? [] : [earlier.read])];
  const reasons = [reason, ...(earlier === undefined ? [] : [earlier.reason])];
  const others = reasons.flatMap(({ above, because }) => [above, ...because]);
  const events = (ops: readonly number[]) =>
    eventsOf(
      sessions,
      ops.filter((op) => op !== INITIAL),
    ).sort((a, b) => a - b);
  const shown = new Set(events(core));
  findings.add(guarantee, events([...core, ...others]), explain, history.key(event[read]!), () => ({
    witnesses: events(others).filter((i) => !shown.has(i)),
  }));
}

function requireGuarantees(guarantees: readonly string[]): void {
  if (!Array.isArray(guarantees) || guarantees.length === 0)
    throw new UsageError(
      `sessionGuarantees: the first argument must list some of ${SESSION_GUARANTEES.join(', ')}; the options come second`,
    );
  const unknown = guarantees.find((name) => !Object.hasOwn(ABOUT, name));
  if (unknown !== undefined)
    throw new UsageError(
      `sessionGuarantees: unknown guarantee "${unknown}"${didYouMean(String(unknown), SESSION_GUARANTEES)}`,
    );
}
