import type { History } from '../../histories/history.ts';
import type { Budget, Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { PeriodicChecker } from '../online.ts';
import { arbitrationCycles } from './arbitration.ts';
import { type CausalOrder, causalOrderOf } from './causal-order.ts';
import { RecentWrites } from './recent-writes.ts';
import {
  reportArbitrationCycle,
  reportCausalCycle,
  reportSessionWithoutView,
  reportStaleRead,
  reportThinAir,
} from './report.ts';
import { REGISTER_FUNCTIONS, readSessions, type Sessions } from './sessions.ts';
import { compareReads } from './stale-reads.ts';
import { ViewTooCostly } from './view.ts';
import { causalViews, sessionViews } from './view-orders.ts';
import { type WritesByKey, writesByKey } from './writes-by-key.ts';

/**
 * Three variants of causal consistency. `causal` (CC): a client that sees a write also sees every write that
 * causally precedes it. `causal-convergence` (CCv): in addition, all sessions agree on one order of the
 * writes. `causal-memory` (CM): in addition to CC, each session sees the writes in one order, which may
 * differ between sessions.
 */
export type CausalLevel = 'causal' | 'causal-convergence' | 'causal-memory';

export const CAUSAL_LEVELS: readonly CausalLevel[] = ['causal', 'causal-convergence', 'causal-memory'];

const ABOUT: Readonly<Record<CausalLevel, string>> = {
  causal: 'causal consistency of registers (CC): no read misses what happened before it',
  'causal-convergence': 'causal convergence of registers (CCv): causal, with one order of writes for all',
  'causal-memory': 'causal memory of registers (CM): causal, and each session sees writes in one order',
};

/**
 * Causal consistency of keyed registers, by the bad patterns of Bouajjani, Enea, Guerraoui and Hamza ("On verifying causal
 * consistency", POPL 2017). Operations: `write` (value, unique for each key), `read` (completion value: what it saw, null
 * at first), `cas` (value: `[old, new]`); the key identifies the register; each process is a session.
 */
export function causal(options: { readonly level?: CausalLevel } = {}): Checker {
  const level = options.level ?? 'causal';
  return {
    name: level,
    about: ABOUT[level],
    looksAt: REGISTER_FUNCTIONS,
    check: (history, { budget }) =>
      judge(level, history, (sessions, findings) => checkCausal(level, sessions, findings, budget)),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

/**
 * PRAM (Lipton and Sandberg 1988) of keyed registers: each session can explain what it read by one order of all writes
 * that keeps every session's own order. Operations as for `causal`.
 */
export function pram(): Checker {
  return {
    name: 'pram',
    about: 'PRAM consistency of registers: each session sees the writes of every session in their order',
    looksAt: REGISTER_FUNCTIONS,
    check: (history, { budget }) =>
      judge('pram', history, (sessions, findings) => {
        for (const failure of sessionViews(sessions, writesByKey(sessions), budget)) {
          reportSessionWithoutView(findings, sessions, failure, 'NoView');
        }
        return undefined;
      }),
    online() {
      return new PeriodicChecker(this, 'history');
    },
  };
}

/** Runs `check` on the sessions of a history. `check` returns a reason if it could not finish. */
export function judge(
  checker: string,
  history: History,
  check: (sessions: Sessions, findings: Findings) => string | undefined,
): Verdict {
  const sessions = readSessions(history);
  const unknown = (reason: string, counts: Record<string, number>): Verdict => ({
    checker,
    valid: 'unknown',
    anomalies: [],
    counts,
    vacuous: [],
    reason,
  });
  if ('reason' in sessions) return unknown(sessions.reason, {});
  const findings = new Findings(history);
  for (const read of sessions.thinAir) reportThinAir(findings, sessions, read);
  const counts = countOps(sessions);
  let reason: string | undefined;
  try {
    reason = check(sessions, findings);
  } catch (error) {
    if (!(error instanceof ViewTooCostly)) throw error;
    reason = 'the budget ran out while the views of the sessions were computed';
  }
  if (reason !== undefined && !findings.any) return unknown(reason, counts);
  return findings.verdict(checker, {
    compared: { count: counts.reads!, unit: 'read' },
    counts,
    vacuous: whyVacuous(sessions),
  });
}

function countOps({ size, count, writer }: Sessions): Record<string, number> {
  let writes = 0;
  for (let op = 0; op < size; op++) if (writer[op] === op) writes++;
  return { reads: size - writes, writes, sessions: count };
}

function whyVacuous({ size, writer, thinAir }: Sessions): string[] {
  let sawWrite = thinAir.length > 0;
  for (let op = 0; op < size && !sawWrite; op++) sawWrite = writer[op]! >= 0 && writer[op] !== op;
  return sawWrite ? [] : ['no read ever saw a written value'];
}

function checkCausal(
  level: CausalLevel,
  sessions: Sessions,
  findings: Findings,
  budget: Budget,
): string | undefined {
  const order = causalOrderOf(sessions, budget);
  if ('reason' in order) return order.reason;
  if ('cycle' in order) {
    reportCausalCycle(findings, sessions, order.cycle);
    return undefined;
  }
  const writes = writesByKey(sessions);
  const recent = new RecentWrites(order, writes);
  const { stale, conflicts } = compareReads(order, writes, recent, level === 'causal-convergence');
  for (const read of stale) reportStaleRead(findings, order, read);
  // The bad patterns of the stronger levels assume that CC holds.
  if (stale.length > 0) return undefined;
  if (conflicts !== undefined) {
    for (const cycle of arbitrationCycles(sessions, conflicts))
      reportArbitrationCycle(findings, sessions, cycle);
  }
  if (level === 'causal-memory') checkMemory(order, writes, recent, findings, budget);
  return undefined;
}

function checkMemory(
  order: CausalOrder,
  writes: WritesByKey,
  recent: RecentWrites,
  findings: Findings,
  budget: Budget,
): void {
  for (const failure of causalViews(order, writes, recent, budget)) {
    reportSessionWithoutView(
      findings,
      order.sessions,
      failure,
      failure.violation.kind === 'initial' ? 'WriteHBInitRead' : 'CyclicHB',
    );
  }
}
