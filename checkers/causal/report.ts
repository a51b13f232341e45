import type { Findings } from '../findings.ts';
import type { AnomalyName } from '../glossary/anomalies.ts';
import { NO_FUTURE_READS } from '../glossary/guarantees.ts';
import { describeOp } from '../history/describe.ts';
import { joined, type Phrase, phrase, type Words } from '../history/phrase.ts';
import type { OrderStep } from './arbitration.ts';
import type { CausalOrder } from './causal-order.ts';
import { cycleText, edgesOf, pathSteps, type Step } from './edges.ts';
import { causalPath, describe, describePath, eventsOf, writeName } from './explain.ts';
import { INITIAL, type Sessions, type ThinAirRead } from './sessions.ts';
import type { StaleRead } from './stale-reads.ts';
import type { SessionWithoutView } from './view-orders.ts';
import type { Applied, ViewStep } from './view-proof.ts';

const key = (sessions: Sessions, op: number) => sessions.history.key(sessions.event[op]!);

export function reportThinAir(findings: Findings, { history }: Sessions, read: ThinAirRead): void {
  const explain = () => {
    const evidenceText =
      read.shownBy < 0
        ? ''
        : phrase` must have succeeded, because ${describeOp(history, read.shownBy)} depends on its new value. But it`;
    const verb = history.fName(read.event) === 'cas' ? 'expected' : 'returned';
    const observation = phrase`${describeOp(history, read.event)}${evidenceText} ${verb} a value`;
    return read.failedWrite < 0
      ? phrase`${observation} that no client wrote.`
      : phrase`${observation} whose only write, ${describeOp(history, read.failedWrite)}, definitely failed.`;
  };
  const ops = [read.failedWrite, read.event, read.shownBy].filter((event) => event >= 0);
  findings.add('ThinAirRead', ops, explain, read.key);
}

export function reportCausalCycle(findings: Findings, sessions: Sessions, cycle: readonly number[]): void {
  const around = [...cycle, cycle[0]!];
  const explain = () =>
    phrase`${describePath(sessions, around)}. The chain ends where it began, so each of these operations would have to precede itself.`;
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
      phrase`${describe(sessions, read)} returned the initial value, although a write to its key causally precedes it. ${describePath(sessions, toRead)}.`;
    findings.add('WriteCOInitRead', eventsOf(sessions, toRead), explain, key(sessions, read), evidence);
    return;
  }
  const path = [...causalPath(order, write, newer), ...toRead.slice(1)];
  const explain = () =>
    phrase`${describe(sessions, read)} returned the value of ${describe(sessions, write)}, but a later write to its key causally precedes the read.
      ${describePath(sessions, path)}.`;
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

function whyBefore(sessions: Sessions, { why, witness, to }: OrderStep): Pick<Step, 'kind' | 'why'> {
  if (why === 'session') return { kind: 'process', why: ', by process order' };
  if (why === 'read') return { kind: 'wr', why: ', which read its value' };
  return {
    kind: 'ww',
    why: phrase`, because ${describe(sessions, witness)} had seen both writes and chose ${writeName(sessions, to)}`,
  };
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
      phrase`${stepsText(sessions, steps)} Together with the order in which the writes were issued, this forms a cycle, so no order of
        the writes explains the reads of ${who}.`;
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
    const why = applied.because.length === 0 ? '' : phrase`${stepsText(sessions, applied.because)} `;
    return phrase`${why}${describe(sessions, read)} returned the initial value, although ${describe(sessions, write)} precedes
      that read in every order that ${who} can have seen${evidenceText(sessions, applied)}.`;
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
    const [earlier, later] = [step.from, step.to].map((write) => describe(sessions, write));
    return phrase`${why}${earlier} was already visible${evidenceText(sessions, step)} when ${describe(sessions, step.read)} returned
      the value of ${later}. So ${writeName(sessions, step.from)} precedes ${writeName(sessions, step.to)}.`;
  };
  return joined(steps.map(stepText), ' ');
}

function evidenceText(sessions: Sessions, { shownBy }: Applied): Words {
  return shownBy === undefined ? '' : phrase` through ${describe(sessions, shownBy)}`;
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
