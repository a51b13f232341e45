import type { Run } from './run.ts';

/** The time at which two runs diverge, in ns. Undefined if they agree in all the data that the page holds. */
export function divergenceOf(a: Run, b: Run): number | undefined {
  const earliest = Math.min(
    firstDifference(a.header.faults, b.header.faults),
    operationDivergence(a, b),
    messageDivergence(a, b),
  );
  return Number.isFinite(earliest) ? earliest : undefined;
}

function firstDifference(a: Run['header']['faults'], b: Run['header']['faults']): number {
  for (let i = 0; i < Math.max(a.length, b.length); i++) {
    const [faultA, faultB] = [a[i], b[i]];
    if (faultA?.begin !== faultB?.begin || faultA?.kind !== faultB?.kind || faultA?.text !== faultB?.text)
      return Math.min(faultA?.begin ?? Number.POSITIVE_INFINITY, faultB?.begin ?? Number.POSITIVE_INFINITY);
  }
  return Number.POSITIVE_INFINITY;
}

/**
 * The time of the first difference in operations. A differing completion does not end the scan, because an operation that began
 * later may differ at an earlier time.
 */
function operationDivergence(a: Run, b: Run): number {
  let diverged = Number.POSITIVE_INFINITY;
  const startOf = (run: Run, op: number) => run.op.start[op] ?? Number.POSITIVE_INFINITY;
  for (let op = 0; ; op++) {
    const begins = Math.min(startOf(a, op), startOf(b, op));
    if (begins >= diverged || begins === Number.POSITIVE_INFINITY) return diverged;
    const invocationOf = (run: Run) =>
      [
        run.op.start[op],
        run.clientOf(op),
        run.header.functions[run.op.f[op]!],
        run.keyOf(op),
        run.value(op, 'asked'),
      ].join();
    if (startOf(a, op) !== startOf(b, op) || invocationOf(a) !== invocationOf(b))
      return Math.min(diverged, begins);
    const completionOf = (run: Run) =>
      [run.op.took[op], run.op.outcome[op], run.value(op, 'answered')].join();
    if (completionOf(a) !== completionOf(b)) diverged = Math.min(diverged, a.end(op), b.end(op));
  }
}

/** The time of the first difference in messages. Messages are compared only if both pages hold all of them. */
function messageDivergence(a: Run, b: Run): number {
  if (a.header.near !== null || b.header.near !== null) return Number.POSITIVE_INFINITY;
  const count = Math.min(a.message.sent.length, b.message.sent.length);
  const sent = ({ message, text }: Run, i: number) =>
    `${message.sent[i]} ${message.fate[i]} ${text(message.text[i]!)}`;
  for (let i = 0; i < count; i++)
    if (sent(a, i) !== sent(b, i)) return Math.min(a.message.sent[i]!, b.message.sent[i]!);
  return Number.POSITIVE_INFINITY;
}
