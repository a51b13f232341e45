import { faultName } from '../format/names.ts';
import { LEVEL, STEP } from '../format/tables.ts';
import { NO_FILTER } from './filter.ts';
import { completionLabel, invocationLabel } from './operation-labels.ts';
import type { Run } from './run.ts';
import { binarySearch } from './search.ts';

/** The sources of events. Their values order events that have the same time. */
export const SOURCE = { fault: 0, step: 1, answer: 2, request: 3, none: 9 } as const;

/** A position in the run's sequence of events. `source` is one of `SOURCE`, and `index` is the event within it. */
export interface Cursor {
  readonly time: number;
  readonly source: number;
  readonly index: number;
}

/** An item that can be hovered over or selected. */
export interface Selectable {
  readonly kind: 'op' | 'message' | 'fault' | 'log' | 'node';
  readonly id: number;
}

export function atTime(time: number): Cursor {
  return { time, source: SOURCE.none, index: 0 };
}

/**
 * Returns the next or previous event, or null if there is none. One binary search per source and lane avoids merging millions of
 * events.
 */
export function stepTo(run: Run, from: Cursor, direction: 1 | -1): Cursor | null {
  const next = (source: number, length: number, time: (i: number) => number, index = (i: number) => i) => {
    const at = (i: number): Cursor => ({ time: time(i), source, index: index(i) });
    const after =
      direction === 1
        ? binarySearch(length, (i) => compare(at(i), from) > 0)
        : binarySearch(length, (i) => compare(at(i), from) >= 0) - 1;
    return after < 0 || after >= length ? null : at(after);
  };
  const { faults } = run.header;
  const { start } = run.op;
  const candidates = [
    next(SOURCE.fault, faults.length, (i) => faults[i]!.begin),
    next(SOURCE.step, run.step.time.length, (i) => run.step.time[i]!),
    next(SOURCE.request, start.length, (i) => start[i]!),
    // Within a lane operations end in the order in which they began.
    ...run.lanes(NO_FILTER).map(({ all }) =>
      next(
        SOURCE.answer,
        all.length,
        (i) => run.end(all[i]!),
        (i) => all[i]!,
      ),
    ),
  ].filter((candidate) => candidate !== null);
  return candidates.reduce<Cursor | null>(
    (best, candidate) => (best === null || compare(candidate, best) * direction < 0 ? candidate : best),
    null,
  );
}

/** Orders cursors by time, and then by source and index. */
export function compare(a: Cursor, b: Cursor): number {
  return a.time - b.time || a.source - b.source || a.index - b.index;
}

/** The cursor position for a selected item, or null to leave the cursor where it is. */
export function momentOf(run: Run, { kind, id }: Selectable): Cursor | null {
  const { message, step } = run;
  switch (kind) {
    case 'op':
      return { time: run.end(id), source: SOURCE.answer, index: id };
    case 'fault':
      return { time: run.header.faults[id]!.begin, source: SOURCE.fault, index: id };
    case 'node':
      return null;
    default: {
      const wanted = kind === 'log' ? STEP.log : STEP.message;
      const index = step.ref.findIndex((ref, i) => ref === id + 1 && step.kind[i] === wanted);
      if (index >= 0) return { time: step.time[index]!, source: SOURCE.step, index };
      // A message that was never received has no step.
      return atTime(message.sent[id]! + Math.max(0, message.took[id]! - 1));
    }
  }
}

/** Returns the index of the last simulation step at or before the cursor, or -1 if the cursor precedes all steps. */
export function stepAt({ step }: Run, { time, source, index }: Cursor): number {
  if (source === SOURCE.step) return index;
  const isAfterCursor = (i: number) =>
    source === SOURCE.fault ? step.time[i]! >= time : step.time[i]! > time;
  return binarySearch(step.time.length, isAfterCursor) - 1;
}

/** The description of an event. */
export interface Event {
  readonly who: string;
  readonly what: string;
  /** The item whose details can be shown. */
  readonly thing?: Selectable;
}

/** The event under the cursor, or undefined if it is between events. */
export function eventAt(run: Run, { source, index }: Cursor): Event | undefined {
  switch (source) {
    case SOURCE.fault: {
      const { kind, text } = run.header.faults[index]!;
      return { who: 'fault', what: `${faultName(kind)} ${text}`, thing: { kind: 'fault', id: index } };
    }
    case SOURCE.request: {
      const node = run.nodeOf(index);
      const what = `${node === '' ? 'asks' : `asks ${node}`}: ${invocationLabel(run, index)}`;
      return { who: run.clientOf(index), what, thing: { kind: 'op', id: index } };
    }
    case SOURCE.answer: {
      const what = `${invocationLabel(run, index)}: ${completionLabel(run, index)}`;
      return { who: run.clientOf(index), what, thing: { kind: 'op', id: index } };
    }
    case SOURCE.step:
      return stepEvent(run, index);
    default:
      return undefined;
  }
}

function stepEvent(run: Run, index: number): Event {
  const { kind, node, ref } = run.step;
  const id = ref[index]! - 1;
  const who = run.header.nodes[node[index]! - 1] ?? 'a program';
  switch (kind[index]) {
    case STEP.timer:
      return { who, what: `timer “${run.text(id + 1)}” fires` };
    case STEP.disk:
      return { who, what: `disk ${run.text(id + 1)}` };
    case STEP.synced:
      return { who, what: `disk synced ${run.text(id + 1)}` };
    case STEP.resumed:
      return { who, what: 'resumes' };
    case STEP.log: {
      const [line] = run.text(run.log.text[id]!).split('\n', 1);
      return { who, what: `${logPrefix(run.log.level[id]!)}${line}`, thing: { kind: 'log', id } };
    }
    default: {
      if (id < 0) return { who, what: 'receives a message' };
      const name = run.header.messageKinds[run.message.kind[id]!] || 'a message';
      const what = `gets ${name} from ${run.endpoint(run.message.from[id]!)}`;
      return { who, what, thing: { kind: 'message', id } };
    }
  }
}

/** The prefix for a log line of this level. */
function logPrefix(level: number): string {
  if (level === LEVEL.crash) return 'crashes: ';
  if (level === LEVEL.start || level === LEVEL.stop || level === LEVEL.lost) return '';
  return level === LEVEL.trace ? 'trace: ' : 'log: ';
}
