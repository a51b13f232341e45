import type { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { NO_FUTURE_READS } from '../glossary/guarantees.ts';
import { describeOp } from '../history/describe.ts';
import { joined, type Phrase, phrase, type Words } from '../history/phrase.ts';
import type { OrderStep } from './arbitration.ts';
import type { CausalOrder } from './causal-order.ts';
import { cycleText, edgesOf, pathSteps, type Step } from './edges.ts';
import {
  causalPath,
  describe,
  describePath,
  eventsOf,
  isProcessOrder,
  narrate,
  processOf,
  whyOverwritten,
  writeName,
} from './explain.ts';
import { INITIAL, type Sessions, type ThinAirRead } from './sessions.ts';
import type { StaleRead } from './stale-reads.ts';
import type { SessionWithoutView } from './view-orders.ts';
import type { Applied, ViewStep } from './view-proof.ts';

const key = (sessions: Sessions, op: number) => sessions.history.key(sessions.event[op]!);

export function reportThinAir(findings: Findings, { history }: Sessions, read: ThinAirRead): void {
  const explain = () => {
    const verb = history.fName(read.event) === 'cas' ? 'expected' : 'returned';
    const observation =
      read.shownBy < 0
        ? phrase`${describeOp(history, read.event)} ${verb} a value`
        : phrase`${describeOp(history, read.event)} must have succeeded, because ${describeOp(history, read.shownBy)} took effect
          and saw its new value. But ${describeOp(history, read.event)} expected a value`;
    return read.failedWrite < 0
      ? phrase`${observation} that no client wrote.`
      : phrase`${observation} whose only write, ${describeOp(history, read.failedWrite)}, definitely failed.`;
  };
  const ops = [read.failedWrite, read.event, read.shownBy].filter((event) => event >= 0);
  findings.add('ThinAirRead', ops, explain, read.key);
}

export function reportCausalCycle(findings: Findings, sessions: Sessions, cycle: readonly number[]): void {
  const around = [...cycle, cycle[0]!];
  const closing = isProcessOrder(sessions, cycle.at(-1)!, cycle[0]!)
    ? 'the first of these operations came later in the same process'
    : 'the first of these operations returned the value of that write';
  const explain = () =>
    phrase`${describePath(sessions, cycle)}. But ${closing}, so it would have to precede itself.`;
  const evidence = () => ({ edges: edgesOf(sessions, pathSteps(sessions, around)) });
  findings.add('CyclicCO', eventsOf(sessions, cycle), explain, undefined, evidence);
}

export function reportStaleRead(
  findings: Findings,
  order: CausalOrder,
  { read, write, newer }: StaleRead,
): void {
  const { sessions } = order;
  const toRead = causalPath(order, newer, read);
  const why =
    write === INITIAL
      ? ', because the read returned the initial value'
      : ', because the read returned an older value';
  const back = { from: read, to: newer, kind: 'rw', why } as const;
  const evidence = () => ({ edges: edgesOf(sessions, [...pathSteps(sessions, toRead), back]) });
  if (write === INITIAL) {
    const explain = () =>
      phrase`${describePath(sessions, toRead)}. So ${writeName(sessions, newer)} causally precedes the last read, which still returned the initial value.`;
    findings.add('WriteCOInitRead', eventsOf(sessions, toRead), explain, key(sessions, read), evidence);
    return;
  }
  const path = [...causalPath(order, write, newer), ...toRead.slice(1)];
  const explain = () =>
    phrase`${describePath(sessions, path)}. So ${writeName(sessions, newer)} causally follows ${writeName(sessions, write)}
      and precedes the last read, which still returned the older value.`;
  findings.add('WriteCORead', eventsOf(sessions, path), explain, key(sessions, read), evidence);
}

export function reportArbitrationCycle(
  findings: Findings,
  sessions: Sessions,
  cycle: readonly OrderStep[],
): void {
  const steps = () => cycle.map((step) => ({ ...step, ...whyBefore(sessions, step) }));
  const explain = () => phrase`${cycleText(sessions, steps())}.`;
  const ops = cycle.flatMap(({ from, to, witness }) => (witness < 0 ? [from, to] : [from, to, witness]));
  const evidence = () => ({ edges: edgesOf(sessions, steps()) });
  findings.add('CyclicCF', eventsOf(sessions, ops), explain, undefined, evidence);
}

function whyBefore(sessions: Sessions, { why, witness, from }: OrderStep): Pick<Step, 'kind' | 'why'> {
  if (why === 'session') return { kind: 'process', why: ', by process order' };
  if (why === 'read') return { kind: 'wr', why: ', which read its value' };
  return { kind: 'ww', why: whyOverwritten(sessions, from, witness) };
}

/** Reports a session that has no valid view, as an anomaly of type `kind`. */
export function reportSessionWithoutView(
  findings: Findings,
  sessions: Sessions,
  { session, violation }: SessionWithoutView,
  kind: AnomalyName,
): void {
  const who = `process ${sessions.history.process[sessions.event[sessions.start[session]!]!]}`;
  if (violation.kind === 'cycle') {
    const { steps } = violation;
    const explain = () =>
      phrase`${stepsText(sessions, steps)} ${joined(linksOf(sessions, steps))}These constraints form a cycle, so no order of the writes explains
        the reads of ${who}.`;
    const evidence = () => ({ edges: edgesOf(sessions, viewCycle(sessions, steps)) });
    findings.add(
      kind,
      eventsOf(sessions, opsOfSteps(steps)),
      explain,
      key(sessions, steps[0]!.read),
      evidence,
    );
    return;
  }
  const { read, write } = violation;
  if (violation.kind === 'future') {
    const explain = () =>
      phrase`${describe(sessions, read)} returned a value that its own process wrote only later: ${describe(sessions, write)}.`;
    findings.add(kind, eventsOf(sessions, [write, read]), explain, key(sessions, read), () => ({
      guarantee: NO_FUTURE_READS,
    }));
    return;
  }
  const { applied } = violation;
  const explain = () => {
    const [first, last] = [applied.because[0], applied.because.at(-1)];
    if (first === undefined || last === undefined)
      return phrase`${narrate(sessions, read)}, the initial value, when it had already seen ${seenText(sessions, write, applied)}.`;
    const leads =
      first.from === write
        ? ''
        : phrase`First, that write causally precedes ${describe(sessions, first.from)}. `;
    return phrase`${describe(sessions, read)} returned the initial value, but it had to see ${describe(sessions, write)},
      because the following chain orders that write before the read. ${leads}${stepsText(sessions, applied.because)}
      Finally, ${describe(sessions, last.to)} causally precedes ${describe(sessions, read)}.`;
  };
  const others = [...shownOps(applied), ...opsOfSteps(applied.because)];
  const evidence = () => {
    const witnesses = others.filter((op) => op !== write && op !== read);
    return { witnesses: eventsOf(sessions, witnesses) };
  };
  findings.add(kind, eventsOf(sessions, [write, read, ...others]), explain, key(sessions, read), evidence);
}

/**
 * Expands the steps to a cycle: each write precedes the write that was read instead, which is or causally
 * precedes the next step's write.
 */
function viewCycle(sessions: Sessions, steps: readonly ViewStep[]): Step[] {
  return steps.flatMap(({ from, to, read }, i) => {
    const next = steps[(i + 1) % steps.length]!;
    const why = phrase`, because ${describe(sessions, read)} saw ${writeName(sessions, to)} after ${writeName(sessions, from)}`;
    const leads = { from: to, to: next.from, kind: 'causal', why: ', which was issued after it' } as const;
    return [{ from, to, kind: 'ww', why }, ...(to === next.from ? [] : [leads])];
  });
}

function stepsText(sessions: Sessions, steps: readonly ViewStep[]): Phrase {
  const stepText = (step: ViewStep): Phrase => {
    const why = step.because.length === 0 ? '' : phrase`${stepsText(sessions, step.because)} `;
    const { shownBy } = step;
    const reads =
      shownBy !== undefined && sessions.writer[shownBy] === step.from
        ? phrase`${narrate(sessions, shownBy)}, and later ${narrate(sessions, step.read)}`
        : phrase`${narrate(sessions, step.read)} when it had already seen ${seenText(sessions, step.from, step)}`;
    return phrase`${why}${reads}.
      So in the view of process ${processOf(sessions, step.read)}, ${writeName(sessions, step.from)} precedes ${writeName(sessions, step.to)}.`;
  };
  return joined(steps.map(stepText), ' ');
}

/** Describes a write, and the read through which a process saw it. */
function seenText(sessions: Sessions, write: number, { shownBy }: Applied): Words {
  const { session, writer } = sessions;
  if (shownBy === undefined || session[shownBy] === session[write]) return describe(sessions, write);
  return writer[shownBy] === write
    ? phrase`${writeName(sessions, write)}, in ${describe(sessions, shownBy)}`
    : phrase`${describe(sessions, write)}, a causal predecessor of the value that ${describe(sessions, shownBy)} returned`;
}

/** Sentences for the parts of a cycle that follow from the order in which the writes were issued. */
function linksOf(sessions: Sessions, steps: readonly ViewStep[]): Phrase[] {
  return steps.flatMap(({ to }, i) => {
    const { from } = steps[(i + 1) % steps.length]!;
    return to === from
      ? []
      : [phrase`${describe(sessions, to)} was issued before ${describe(sessions, from)}. `];
  });
}

function shownOps({ shownBy }: Applied): number[] {
  return shownBy === undefined ? [] : [shownBy];
}

function opsOfSteps(steps: readonly ViewStep[]): number[] {
  return steps.flatMap((step) => [
    step.from,
    step.to,
    step.read,
    ...shownOps(step),
    ...opsOfSteps(step.because),
  ]);
}
