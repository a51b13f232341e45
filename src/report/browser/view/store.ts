import { useEffect, useState } from 'preact/hooks';
import type { Finding } from '../format/header.ts';
import { atTime, momentOf, stepTo, type Thing } from '../run/cursor.ts';
import type { Run } from '../run/run.ts';
import { linkTo, viewOf } from './link.ts';
import { opening, type View } from './view.ts';

/** The view, and its listeners. */
export class Store {
  /** One run, or two that are shown beside each other. */
  readonly runs: readonly Run[];
  view: View;
  private readonly listeners = new Set<() => void>();

  constructor(runs: readonly Run[]) {
    this.runs = runs;
    this.view = this.linked(opening(runs[0]!, 0, 0));
    addEventListener('hashchange', () => this.set(this.linked(this.view)));
  }

  /** The run that the words are about. */
  get run(): Run {
    return this.runs[this.view.side]!;
  }

  /** The violation that is explained, and its run: where two are shown, the one that the words are about may be valid. */
  get proof(): { readonly run: Run; readonly finding: Finding } | undefined {
    const others = this.runs.filter((run) => run !== this.run);
    for (const run of [this.run, ...others]) {
      const finding = run.header.findings[this.view.finding] ?? run.header.findings[0];
      if (finding !== undefined) return { run, finding };
    }
    return undefined;
  }

  /** The latest moment of any run. */
  get end(): number {
    return Math.max(...this.runs.map(({ header }) => header.end));
  }

  set(change: Partial<View>): void {
    this.view = { ...this.view, ...change };
    for (const listener of this.listeners) listener();
  }

  /** Calls `listener` at each change, until the returned function is called. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Listens for changes that may be shown a moment late: it waits until the view stands still. */
  listenSettled(listener: () => void): () => void {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const unlisten = this.listen(() => {
      clearTimeout(timer);
      timer = setTimeout(listener, 250);
    });
    return () => {
      clearTimeout(timer);
      unlisten();
    };
  }

  /** Explains a violation from its beginning. */
  open(finding: number, side = this.view.side): void {
    this.set(opening(this.runs[side]!, finding, side));
  }

  /** Shows all about something, and the states at its moment. */
  select(selected: Thing, side = this.view.side): void {
    const cursor = momentOf(this.runs[side]!, selected);
    this.set({ side, selected, playing: false, ...(cursor === null ? {} : { cursor }) });
  }

  /** Shows more (above 1) or less time, around a moment that stays where it is: by default the cursor's. */
  zoom(factor: number, around?: number): void {
    const { from, to, cursor } = this.view;
    const isSeen = cursor.time > from && cursor.time < to;
    const fixed = around ?? (isSeen ? cursor.time : (from + to) / 2);
    this.window(fixed - (fixed - from) * factor, fixed + (to - fixed) * factor);
  }

  /** Shows a moment, with the cursor at it. */
  goTo(time: number): void {
    const half = (this.view.to - this.view.from) / 2;
    this.set({ cursor: atTime(time), playing: false });
    this.window(time - half, time + half);
  }

  pan(part: number): void {
    const { from, to } = this.view;
    this.window(from + (to - from) * part, to + (to - from) * part);
  }

  /** Shows this time, as far as there is any. */
  window(from: number, to: number): void {
    const { end } = this;
    const edge = end * 0.01;
    const span = Math.min(Math.max(to - from, Math.min(2e3, end / 10)), end + 2 * edge);
    const begin = Math.min(Math.max(from, -edge), end + edge - span);
    // Whole nanoseconds, so that a link shows the very same.
    this.set({ from: Math.round(begin), to: Math.round(begin + span) });
  }

  /** Takes the cursor one event back or on. */
  step(direction: 1 | -1): void {
    const cursor = stepTo(this.run, this.view.cursor, direction);
    if (cursor === null) return;
    const { from, to } = this.view;
    const span = to - from;
    const isSeen = cursor.time >= from + span * 0.05 && cursor.time <= to - span * 0.05;
    this.set({
      cursor,
      playing: false,
      ...(isSeen ? {} : { from: Math.round(cursor.time - span / 2), to: Math.round(cursor.time + span / 2) }),
    });
  }

  /** The part of a link that shows this very view. */
  get link(): string {
    return linkTo(this.view);
  }

  /** A view with what the address says of it, as far as there are such things. */
  private linked(view: View): View {
    const said = viewOf(location.hash);
    const run = this.runs[said.side ?? 0];
    if (said.from === undefined || run === undefined) return view;
    const { header, op, message, log } = run;
    const most = {
      op: op.start.length,
      message: message.sent.length,
      log: log.time.length,
      fault: header.faults.length,
      node: header.nodes.length,
    };
    const { selected = null, finding = 0 } = said;
    return {
      ...view,
      ...said,
      finding: finding < header.findings.length ? finding : 0,
      selected: selected !== null && selected.id < most[selected.kind] ? selected : null,
    };
  }
}

/** Draws a component again when what it picks of the view changes, and only then. */
export function useView<T>(store: Store, pick: (view: View) => T): T {
  const [value, setValue] = useState(() => pick(store.view));
  useEffect(() => {
    const look = () => setValue(() => pick(store.view));
    look();
    return store.listen(look);
  }, [store]);
  return value;
}

/** A hook for what is expensive to draw: it waits until the view stands still. */
export function useSettled<T>(store: Store, pick: (view: View) => T): T {
  const [value, setValue] = useState(() => pick(store.view));
  useEffect(() => store.listenSettled(() => setValue(() => pick(store.view))), [store]);
  return value;
}
