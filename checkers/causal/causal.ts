import type { Budget, Checker } from '../checker.ts';
import type { Findings } from '../findings.ts';
import { requireKnownOptions } from '../known-options.ts';
import type { InitialValues } from '../transactions/input/initial-values.ts';
import { arbitrationCycles } from './arbitration.ts';
import { type CausalOrder, causalOrderOf } from './causal-order.ts';
import { RecentWrites } from './recent-writes.ts';
import {
  reportArbitrationCycle,
  reportCausalCycle,
  reportSessionWithoutView,
  reportStaleRead,
} from './report.ts';
import { type SessionModel, sessionChecker } from './session-checker.ts';
import type { Sessions } from './sessions.ts';
import { compareReads } from './stale-reads.ts';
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
 * at first), `cas` (value: `[old, new]`) and `delete`; the key identifies the register; each process is a session.
 * It also checks grow-only sets, with `add` (a unique element) and `read`.
 */
export function causal(options: InitialValues & { readonly level?: CausalLevel } = {}): Checker {
  requireKnownOptions('causal', options, { initial: 0, initialKeys: 0, level: 0 });
  const { level = 'causal', ...initial } = options;
  const model: SessionModel = {
    name: level,
    about: ABOUT[level],
    mustSee: 'causal-past',
    ordersInitialReads: level === 'causal-memory',
    forSets: ['causal'],
    check: (sessions, findings, budget) => checkCausal(level, sessions, findings, budget),
  };
  return sessionChecker(model, initial);
}

/**
 * PRAM (Lipton and Sandberg 1988) of keyed registers: each session can explain what it read by one order of all writes
 * that keeps every session's own order. Operations as for `causal`.
 */
export function pram(initial: InitialValues = {}): Checker {
  requireKnownOptions('pram', initial, { initial: 0, initialKeys: 0 });
  const implied = ['read-your-writes', 'monotonic-reads', 'monotonic-writes'] as const;
  const model: SessionModel = {
    name: 'pram',
    about: 'PRAM consistency of registers: each session sees the writes of every session in their order',
    mustSee: implied,
    ordersInitialReads: true,
    forSets: implied,
    check(sessions, findings, budget) {
      for (const failure of sessionViews(sessions, writesByKey(sessions), budget))
        reportSessionWithoutView(findings, sessions, failure, 'NoView');
      return undefined;
    },
  };
  return sessionChecker(model, initial);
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
