import { isReadOnly } from '../../checkers/any-run/reads.ts';
import type { Checker } from '../../checkers/checker.ts';
import { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';

const NEW_PROCESSES = 'each final read on another node uses a new client, so it is numbered as a new process';

/**
 * Adapts a session-based checker to sessions that stay on one node. A final read on another node is a session of its own. So many
 * sessions slow the searches down, so these reads are added in a second pass, which can only find violations.
 */
export function onOwnNodes(checker: Checker): Checker {
  return {
    ...checker,
    check(history, options) {
      const moved = movedReads(history);
      if (moved.size === 0) return checker.check(history, options);
      const verdict = checker.check(
        history.select((i) => !moved.has(i) && !moved.has(history.pair[i]!)),
        options,
      );
      if (verdict.valid === false || options.isPreliminary) return verdict;
      // A single read of a register needs no search: it is possible if its value was written.
      const isPreliminary = history.fCode('txn') < 0;
      const steps = isPreliminary && history.fCode('add') < 0 ? 0 : options.budget.steps;
      const whole = checker.check(withOwnProcesses(history, moved), {
        budget: { ...options.budget, steps },
        isPreliminary,
      });
      return whole.valid === false ? { ...whole, notes: [...(whole.notes ?? []), NEW_PROCESSES] } : verdict;
    },
  };
}

/** The invocations of the reads that a process sends to another node than its first. */
function movedReads(history: History): ReadonlySet<number> {
  const { process, type, node } = history.columns;
  const homes = new Map<number, number>();
  const moved = new Set<number>();
  for (let i = 0; i < history.length; i++) {
    if (type[i] !== INVOKE || process[i] === NEMESIS) continue;
    if (!homes.has(process[i]!)) homes.set(process[i]!, node[i]!);
    if (homes.get(process[i]!) !== node[i] && isReadOnly(history.op(i))) moved.add(i);
  }
  return moved;
}

function withOwnProcesses(history: History, invocations: ReadonlySet<number>): History {
  const process = history.process.slice();
  let last = process.reduce((a, b) => Math.max(a, b));
  for (const i of invocations) {
    process[i] = ++last;
    if (history.pair[i]! >= 0) process[history.pair[i]!] = last;
  }
  return new History({ ...history.columns, process });
}
