import type { History } from '../../histories/history.ts';
import type { Checker, Verdict } from '../checker.ts';
import { Findings } from '../findings.ts';
import { describeOp, formatValue, keySuffix, nameOp } from '../history/describe.ts';
import { identity } from '../history/identity.ts';
import { type Operation, operationsByKey } from '../history/operations.ts';
import { phrase } from '../history/phrase.ts';
import { requireNoOptions } from '../known-options.ts';

const FUNCTIONS = ['read-init', 'read', 'write'];

/**
 * Checks registers on which each operation causally depends on the previous one (Jepsen's `causal`).
 * Operations: `read-init`, `write` and `read`. The key identifies the register, whose initial value is 0 or
 * null. Completions are marked with `position`, their place in the system's order, and `link`, the position
 * of the previous operation (`init` for the first).
 *
 * *WriteCORead*: a read returned an overwritten value. *WriteCOInitRead*: a read returned the initial value
 * after a write. *ThinAirRead*: a read returned a value that was never written. *broken-link*: an operation
 * does not link to the previous one. Each operation without a response has an unknown position, and excuses
 * one link to an unknown position.
 */
export function causalRegister(options?: never): Checker {
  requireNoOptions('causalRegister', options);
  return {
    name: 'causal-register',
    about: 'each read of a causally ordered session sees the write before it',
    looksAt: FUNCTIONS,
    check: checkRegisters,
  };
}

function checkRegisters(history: History): Verdict {
  const findings = new Findings(history);
  const counts = { reads: 0, writes: 0 };
  for (const [, ops] of operationsByKey(history, FUNCTIONS)) {
    const done = ops.filter(({ outcome }) => outcome === 'ok').sort((a, b) => a.end - b.end);
    let last: Operation | undefined;
    let write: Operation | undefined;
    const writes = ops.filter(({ f }) => f === 'write');
    const written = new Set(writes.map((op) => identity(op.argument)));
    const indeterminate = writes.filter(({ outcome }) => outcome === 'info');
    const links = new Links(history, ops);
    for (const op of done) {
      if (last !== undefined && !links.isRight(last, op)) reportLink(history, findings, last, op);
      last = op;
      if (op.f === 'write') {
        counts.writes++;
        write = op;
        continue;
      }
      counts.reads++;
      // A read may show that a write of unknown outcome took effect.
      write =
        indeterminate.find(
          ({ begin, argument }) => begin < op.end && identity(argument) === identity(op.result),
        ) ?? write;
      checkRead(history, findings, { read: op, write, isWritten: written.has(identity(op.result)) });
    }
  }
  const vacuous = counts.writes === 0 ? ['no write succeeded'] : [];
  if (counts.reads === 0) vacuous.push('no read succeeded');
  return findings.verdict('causal-register', {
    compared: { count: counts.reads, unit: 'read' },
    counts,
    vacuous,
  });
}

/** The links between the operations on one register. */
class Links {
  private readonly history: History;
  /** Operations that may have a position in the system's order that the history does not record. */
  private readonly unplaced: readonly Operation[];
  /** Recorded positions, and unknown positions that an excused link has revealed. */
  private readonly known: Set<unknown>;
  private shown = 0;

  constructor(history: History, ops: readonly Operation[]) {
    this.history = history;
    // A failed read may also have received a position, since it changes nothing.
    this.unplaced = ops.filter(
      ({ f, outcome }) => outcome === 'info' || (outcome === 'fail' && f !== 'write'),
    );
    const placed = ops.filter(({ outcome }) => outcome === 'ok');
    this.known = new Set(placed.map((op) => identity(history.marks(op.event)?.position)));
  }

  /** Whether `op` links to `before`, or to an unplaced operation between them. */
  isRight(before: Operation, op: Operation): boolean {
    const position = this.history.marks(before.event)?.position;
    const own = this.history.marks(op.event);
    const link = own?.link;
    if (link === undefined || link === 'init' || identity(link) === identity(position)) return true;
    const begun = this.unplaced.filter(({ begin }) => begin < op.end).length;
    if (begun <= this.shown || this.known.has(identity(link))) return false;
    if (isAfter(position, link) || isAfter(link, own?.position)) return false;
    this.known.add(identity(link));
    this.shown++;
    return true;
  }
}

function isAfter(one: unknown, other: unknown): boolean {
  return typeof one === 'number' && typeof other === 'number' && one > other;
}

function reportLink(history: History, findings: Findings, before: Operation, op: Operation): void {
  const position = history.marks(before.event)?.position;
  const link = history.marks(op.event)?.link;
  const explain = () =>
    phrase`The server numbers the operations of a session, and it gave ${nameOp(history, before.event)} the number ${formatValue(position)}.
      But the next operation, ${nameOp(history, op.event)}, names number ${formatValue(link)} as its predecessor.`;
  findings.add('broken-link', [before.event, op.event], explain, op.key);
}

interface Read {
  readonly read: Operation;
  /** The preceding write. */
  readonly write: Operation | undefined;
  readonly isWritten: boolean;
}

function checkRead(history: History, findings: Findings, { read, write, isWritten }: Read): void {
  const value = read.result ?? null;
  if (identity(value) === identity(write?.argument ?? null)) return;
  const isInitial = value === null || (value === 0 && !isWritten);
  if (isInitial && write === undefined) return;
  if (!isInitial && !isWritten) {
    const explain = () =>
      phrase`${nameOp(history, read.event, 'read')}${keySuffix(read.key)} returned ${formatValue(value)}, which no client wrote.`;
    findings.add('ThinAirRead', [read.event], explain, read.key);
    return;
  }
  const explain = () =>
    write === undefined
      ? phrase`${nameOp(history, read.event, 'read')}${keySuffix(read.key)} returned ${formatValue(value)}, but no write had completed by then.`
      : phrase`${nameOp(history, read.event, 'read')}${keySuffix(read.key)} returned ${formatValue(value)}, but the latest write to take effect before it was
          ${describeOp(history, write.event)}.`;
  const ops = write === undefined ? [read.event] : [write.event, read.event];
  findings.add(isInitial ? 'WriteCOInitRead' : 'WriteCORead', ops, explain, read.key, () => ({
    guarantee:
      'All operations on a key form one causal session, in the order in which they complete, so a read must return the latest write.',
  }));
}
