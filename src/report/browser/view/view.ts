import { atTime, type Cursor, type Selectable } from '../run/cursor.ts';
import { type Filter, NO_FILTER } from '../run/filter.ts';
import type { LogFilter } from '../run/log-rows.ts';
import { raceBefore } from '../run/race.ts';
import { type Run, spanOf } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';

/** The state that determines what is on the screen. Most of it is encoded in the link. */
export interface View {
  /** In a comparison, the run that the text, the node states and the cursor refer to. */
  readonly side: number;
  /** The visible time range, in ns. */
  readonly from: number;
  readonly to: number;
  /** The index of the violation that is being explained. */
  readonly finding: number;
  /** Whether to show lanes only for the counterexample's clients, or for all. */
  readonly lanes: 'proof' | 'all';
  /** The number of lanes scrolled out of view at the top. */
  readonly scroll: number;
  readonly filter: Filter;
  readonly log: LogFilter;
  /** The item that the text panel describes, or null for the violation. */
  readonly selected: Selectable | null;
  readonly cursor: Cursor;
  /** The item under the pointer, and the pointer's position. */
  readonly hover: Selectable | null;
  readonly pointer: Pointer | null;
  readonly playing: boolean;
  readonly help: boolean;
}

export interface Pointer {
  readonly x: number;
  readonly y: number;
  readonly side: number;
  readonly width: number;
}

/**
 * The initial view of a violation: its counterexample fills the picture, with the cursor at the last response. The cursor starts
 * instead at the moment at which the first violation became inevitable, if that is known, or where a lost value last existed.
 * Without a violation, the view shows the whole run.
 */
export function initialView(run: Run, finding: number, side: number): View {
  const proof = windowOf(run, finding);
  const turn = finding === 0 ? run.header.turn?.time : undefined;
  const cause = turn ?? run.header.findings[finding]?.loss?.after;
  const { from, to, at, lanes } = cause === undefined ? proof : { ...proof, ...widenToInclude(cause, proof) };
  return {
    side,
    from: Math.round(from),
    to: Math.round(to),
    finding,
    lanes,
    scroll: 0,
    filter: NO_FILTER,
    log: { node: '', search: '', events: !run.hasOutput },
    selected: null,
    cursor: atTime(at),
    hover: null,
    pointer: null,
    playing: false,
    help: false,
  };
}

/** Widens a time range to include a moment, and puts the cursor there. */
function widenToInclude(at: number, { from, to }: Pick<View, 'from' | 'to'>) {
  const [first, last] = [Math.min(from, at), Math.max(to, at)];
  const margin = (last - first) * 0.05;
  return { from: Math.min(from, at - margin), to: Math.max(to, at + margin), at };
}

/**
 * How much context the initial view includes: the number of steps before a failure without operations, and the number of messages
 * before an entry of a node's log.
 */
const STEPS_BEFORE = 12;
const MESSAGES_BEFORE = 16;

function windowOf(run: Run, number: number): Pick<View, 'from' | 'to' | 'lanes'> & { readonly at: number } {
  const { end: runEnd, findings } = run.header;
  const finding = findings[number];
  const span = finding === undefined ? undefined : spanOf(run, finding);
  if (finding === undefined || span === undefined) return { ...fullTimeRange(run), at: runEnd, lanes: 'all' };
  const begin = Math.min(span.begin, finding.since || span.begin);
  const { end } = span;
  if (finding.event === null || finding.since) {
    const margin = Math.max((end - begin) * 0.09, Math.min(2e5, runEnd * 0.1));
    const narrow = { from: begin - margin, to: end + margin * 2.2, at: end, lanes: 'proof' } as const;
    if (finding.logged.length === 0) return narrow;
    const from = Math.min(narrow.from, contextStart(run, begin));
    return { ...narrow, from, to: Math.max(narrow.to, end + (end - from) * 0.25) };
  }
  const race = raceBefore(run, finding);
  if (race !== undefined) {
    const margin = (race.end - race.begin) * 0.09;
    return { from: race.begin - margin, to: race.end + margin * 2.2, at: race.end, lanes: 'all' };
  }
  // Show the steps that led up to the event.
  const { time } = run.step;
  const before = time[binarySearch(time.length, (i) => time[i]! >= end) - STEPS_BEFORE] ?? 0;
  const duration = Math.min(runEnd, Math.max(end - before, 15e8));
  const from = Math.max(fullTimeRange(run).from, end - duration * 1.05);
  return { from, to: end + duration * 0.5, at: end, lanes: 'all' };
}

/** The send time of the message that lies `MESSAGES_BEFORE` messages before `time`. */
function contextStart({ message: { sent } }: Run, time: number): number {
  return sent[Math.max(0, binarySearch(sent.length, (i) => sent[i]! >= time) - MESSAGES_BEFORE)] ?? time;
}

export function fullTimeRange({ header }: Run): Pick<View, 'from' | 'to'> {
  return { from: -header.end * 0.005, to: header.end * 1.005 };
}
