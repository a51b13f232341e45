import {
  type GuaranteeViolation,
  guaranteeViolations,
  type SessionGuarantee,
} from '../../causal/guarantee-violations.ts';
import { contradictionText, type Narration } from '../../causal/missed-write.ts';
import { INITIAL as NO_WRITE, type Sessions } from '../../causal/sessions.ts';
import { operationsOf, writeOrderCycle, writeOrderText } from '../../causal/write-order.ts';
import type { Chains } from '../graph/chains.ts';
import { eventOf, READ, type Transactions } from '../input/micro-operations.ts';
import { INITIAL, NONE, type ReadsFrom } from '../input/reads-from.ts';
import type { WriteIndex } from '../input/write-index.ts';
import type { SessionViolation } from './session-violation.ts';

/**
 * Finds violations of a session guarantee by transactions on registers. The guarantees concern reads and writes rather
 * than transactions, so each micro-operation is checked as a separate operation of its session.
 */
export function registerGuarantee(
  guarantee: SessionGuarantee,
  txns: Transactions,
  readsFrom: ReadsFrom,
  writes: WriteIndex,
  chains: Chains,
): SessionViolation[] {
  const { sessions, micros } = plainOperations(txns, readsFrom, writes, chains);
  return guaranteeViolations(guarantee, sessions).map((violation) =>
    translate(guarantee, violation, sessions, micros),
  );
}

/** Checks that one order of the writes satisfies a guarantee in all sessions; see `writeOrderCycle`. */
export function registerWriteOrder(
  guarantee: SessionGuarantee,
  txns: Transactions,
  readsFrom: ReadsFrom,
  writes: WriteIndex,
  chains: Chains,
  maxBytes: number,
): SessionViolation | 'too-large' | undefined {
  const { sessions, micros } = plainOperations(txns, readsFrom, writes, chains);
  const cycle = writeOrderCycle([guarantee], sessions, maxBytes);
  if (cycle === undefined || cycle === 'too-large') return cycle;
  const { read, write } = cycle.find((step) => step.read !== undefined)!;
  return {
    read: micros[read!]!,
    missed: micros[write]!,
    because: operationsOf(cycle).flatMap((op) => (op === read || op === write ? [] : micros[op]!)),
    explain: (narration) => writeOrderText(renumbered(narration, micros), cycle),
  };
}

function renumbered({ did, name, value, process }: Narration, micros: readonly number[]): Narration {
  return {
    did: (op) => did(micros[op]!),
    name: (op) => name(micros[op]!),
    value: (op) => value(micros[op]!),
    process: (op) => process(micros[op]!),
  };
}

/** Renumbers a violation from the operations of `Sessions` to micro-operations. */
function translate(
  guarantee: SessionGuarantee,
  violation: GuaranteeViolation,
  sessions: Sessions,
  micros: readonly number[],
): SessionViolation {
  const micro = (op: number): number => micros[op]!;
  if ('cycle' in violation) return { cycle: violation.cycle.map(micro) };
  if ('futureRead' in violation) {
    return { read: micro(violation.futureRead), future: micro(sessions.writer[violation.futureRead]!) };
  }
  const { read, missed, reason, earlier } = violation.contradiction;
  const because = [reason.above, ...reason.because];
  if (earlier !== undefined) because.push(earlier.read, earlier.reason.above, ...earlier.reason.because);
  const evidence = new Set(because.filter((op) => op !== missed && op !== read));
  const explain = (narration: Narration) =>
    contradictionText(renumbered(narration, micros), sessions, guarantee, violation.contradiction);
  return { read: micro(read), missed: micro(missed), because: [...evidence].map(micro), explain };
}

/**
 * Flattens the transactions to single operations, and maps each back to its micro-operation. Omits reads of
 * values that were never written.
 */
function plainOperations(
  txns: Transactions,
  { source }: ReadsFrom,
  writes: WriteIndex,
  { count, first, members }: Chains,
): { readonly sessions: Sessions; readonly micros: readonly number[] } {
  const { firstOp, opKind, opKey, opValue, opTxn } = txns;
  /** The write that a read returned, which may be in its own transaction, or `NONE`. For a write, itself. */
  const sourceOf = (o: number): number => {
    if (opKind[o] !== READ) return o;
    if (source[o] !== NONE) return source[o]!;
    const write = writes.find(opKey[o]!, opValue[o]!);
    return write >= 0 && opTxn[write] === opTxn[o] ? write : NONE;
  };
  const micros: number[] = [];
  const session: number[] = [];
  const start = new Int32Array(count + 1);
  const opOf = new Int32Array(opKind.length).fill(-1);
  for (let s = 0; s < count; s++) {
    for (let i = first[s]!; i < first[s + 1]!; i++) {
      for (let o = firstOp[members[i]!]!; o < firstOp[members[i]! + 1]!; o++) {
        if (sourceOf(o) === NONE) continue;
        opOf[o] = micros.push(o) - 1;
        session.push(s);
      }
    }
    start[s + 1] = micros.length;
  }
  const writer = Int32Array.from(micros, (o) => (sourceOf(o) === INITIAL ? NO_WRITE : opOf[sourceOf(o)]!));
  const sessions: Sessions = {
    history: txns.history,
    size: micros.length,
    count,
    start,
    session: Int32Array.from(session),
    key: Int32Array.from(micros, (o) => opKey[o]!),
    keys: txns.keyNames.length,
    writer,
    event: Int32Array.from(micros, (o) => eventOf(txns, opTxn[o]!)),
    byTime: Int32Array.from(opOf.filter((op) => op >= 0)),
    thinAir: [],
    nullReads: [],
    options: {},
  };
  return { sessions, micros };
}
