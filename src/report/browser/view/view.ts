import { atTime, type Cursor, type Thing } from '../run/cursor.ts';
import { type Filter, NO_FILTER } from '../run/filter.ts';
import { type Run, spanOf } from '../run/run.ts';
import { first } from '../run/search.ts';

/** All that decides what is on the screen. Most of it stands in the link. */
export interface View {
  /** Which run the words, the states and the cursor belong to, where two are shown. */
  readonly side: number;
  /** The time that the lanes show, ns. */
  readonly from: number;
  readonly to: number;
  /** Which violation is explained. */
  readonly finding: number;
  /** Whether only the clients of the proof have lanes. */
  readonly lanes: 'proof' | 'all';
  /** Lanes that have been scrolled by, where there are more than fit. */
  readonly scroll: number;
  readonly filter: Filter;
  /** The thing that the text on the left describes; null: the violation. */
  readonly selected: Thing | null;
  readonly cursor: Cursor;
  /** The thing under the pointer, and the pointer's place. */
  readonly hover: Thing | null;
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
 * The view that explains a violation: its proof fills the picture, and the cursor stands at the last answer. Where it is known when the first one
 * became inevitable, the picture begins there, with the cursor. Without a violation, the whole run.
 */
export function opening(run: Run, finding: number, side: number): View {
  const proof = windowOf(run, finding);
  const turn = finding === 0 ? (run.header.turn?.time ?? null) : null;
  const { from, to, at, lanes } = turn === null ? proof : { ...proof, ...windowFrom(turn, proof) };
  return {
    side,
    from: Math.round(from),
    to: Math.round(to),
    finding,
    lanes,
    scroll: 0,
    filter: NO_FILTER,
    selected: null,
    cursor: atTime(at),
    hover: null,
    pointer: null,
    playing: false,
    help: false,
  };
}

/** A window that also has the moment at which a failure became inevitable. */
function windowFrom(turn: number, { from, to }: Pick<View, 'from' | 'to'>) {
  const [first, last] = [Math.min(from, turn), Math.max(to, turn)];
  const margin = (last - first) * 0.05;
  return { from: first - margin, to: last + margin, at: turn };
}

/** So many steps before a failure that no operation proves are likely to say why, and so many messages before what a node wrote down. */
const STEPS_BEFORE = 12;
const MESSAGES_BEFORE = 16;

function windowOf(run: Run, number: number): Pick<View, 'from' | 'to' | 'lanes'> & { readonly at: number } {
  const { end: over, findings } = run.header;
  const finding = findings[number];
  const span = finding === undefined ? undefined : spanOf(run, finding);
  if (finding === undefined || span === undefined) return { ...wholeRun(run), at: over, lanes: 'all' };
  const begin = Math.min(span.begin, finding.since || span.begin);
  const { end } = span;
  if (finding.event === null || finding.since) {
    const margin = Math.max((end - begin) * 0.09, Math.min(2e5, over * 0.1));
    const narrow = { from: begin - margin, to: end + margin * 2.2, at: end, lanes: 'proof' } as const;
    if (finding.logged.length === 0) return narrow;
    const from = Math.min(narrow.from, leadTo(run, begin));
    return { ...narrow, from, to: Math.max(narrow.to, end + (end - from) * 0.25) };
  }
  // What led there is to the left of it.
  const { time } = run.step;
  const before = time[first(time.length, (i) => time[i]! >= end) - STEPS_BEFORE] ?? 0;
  const lasts = Math.min(over, Math.max(end - before, 15e8));
  const from = Math.max(wholeRun(run).from, end - lasts * 1.05);
  return { from, to: end + lasts * 0.5, at: end, lanes: 'all' };
}

/** When the last messages before a moment were sent. */
function leadTo({ message: { sent } }: Run, time: number): number {
  return sent[Math.max(0, first(sent.length, (i) => sent[i]! >= time) - MESSAGES_BEFORE)] ?? time;
}

export function wholeRun({ header }: Run): Pick<View, 'from' | 'to'> {
  return { from: -header.end * 0.005, to: header.end * 1.005 };
}
