import { useEffect, useState } from 'preact/hooks';
import type { Finding } from '../format/header.ts';
import { atTime, momentOf, type Selectable, stepTo } from '../run/cursor.ts';
import type { Filter } from '../run/filter.ts';
import type { LogFilter } from '../run/log-rows.ts';
import type { Run } from '../run/run.ts';
import { linkTo, viewOf } from './link.ts';
import { initialView, type View } from './view.ts';

/** Holds the current view and notifies listeners when it changes. */
export class Store {
  /** One run, or two that are compared. */
  readonly runs: readonly Run[];
  view: View;
  private readonly listeners = new Set<() => void>();

  constructor(runs: readonly Run[]) {
    this.runs = runs;
    this.view = this.withUrlState(initialView(runs[0]!, 0, 0));
    addEventListener('hashchange', () => this.set(this.withUrlState(this.view)));
  }

  /** The run that the text panel describes. */
  get run(): Run {
    return this.runs[this.view.side]!;
  }

  /** The violation being explained, and its run. In a comparison, it comes from the other run if the current run is valid. */
  get proof(): { readonly run: Run; readonly finding: Finding } | undefined {
    const others = this.runs.filter((run) => run !== this.run);
    for (const run of [this.run, ...others]) {
      const finding = run.header.findings[this.view.finding] ?? run.header.findings[0];
      if (finding !== undefined) return { run, finding };
    }
    return undefined;
  }

  /** The end time of the longest run. */
  get end(): number {
    return Math.max(...this.runs.map(({ header }) => header.end));
  }

  /** Changes the view. If the change moves only the cursor, the visible time range follows it. */
  set(change: Partial<View>): void {
    const range = change.cursor && change.from === undefined ? this.rangeWith(change.cursor.time) : {};
    this.view = { ...this.view, ...range, ...change };
    for (const listener of this.listeners) listener();
  }

  /** Calls `listener` at each change, until the returned function is called. */
  listen(listener: () => void): () => void {
    this.listeners.add(listener);
    return () => this.listeners.delete(listener);
  }

  /** Like `listen`, but debounced: it waits until the view stops changing. */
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

  /** Opens the initial view of a violation. */
  open(finding: number, side = this.view.side): void {
    this.set(initialView(this.runs[side]!, finding, side));
  }

  /** Selects an item: shows its details, and moves the cursor to its time. For a node, shows only its log, or all logs again. */
  select(selected: Selectable, side = this.view.side): void {
    const run = this.runs[side]!;
    const { log } = this.view;
    const cursor = momentOf(run, selected);
    if (cursor === null) {
      const name = run.header.nodes[selected.id]!;
      this.set({ side, log: { ...log, node: log.node === name ? '' : name } });
      return;
    }
    this.set({ side, selected, cursor, playing: false });
    if (selected.kind !== 'log') return;
    // Lift the filters that hide the line.
    const isOfNode = run.header.nodes[run.log.node[selected.id]! - 1] === log.node;
    const isMatch = run.text(run.log.text[selected.id]!).toLowerCase().includes(log.search.toLowerCase());
    this.filterLog({ node: isOfNode ? log.node : '', search: isMatch ? log.search : '' });
  }

  /** Changes the filter of the diagram, and moves to the nearest matching operation if none is in view. */
  filter(change: Partial<Filter>): void {
    const { run, view } = this;
    const filter = { ...view.filter, ...change };
    this.set({ filter, lanes: 'all', scroll: 0 });
    const op = run.nearestOperation(filter, view.from, view.to);
    if (op !== undefined && (run.end(op) < view.from || run.op.start[op]! > view.to)) this.goTo(run.end(op));
  }

  filterLog(change: Partial<LogFilter>): void {
    this.set({ log: { ...this.view.log, ...change } });
  }

  /** Zooms out (factor above 1) or in, around a fixed time, which defaults to the cursor's. */
  zoom(factor: number, around?: number): void {
    const { from, to, cursor } = this.view;
    const isVisible = cursor.time > from && cursor.time < to;
    const anchor = around ?? (isVisible ? cursor.time : (from + to) / 2);
    this.window(anchor - (anchor - from) * factor, anchor + (to - anchor) * factor);
  }

  /** Moves the cursor to a time. */
  goTo(time: number): void {
    this.set({ cursor: atTime(time), playing: false });
  }

  pan(fraction: number): void {
    const { from, to } = this.view;
    this.window(from + (to - from) * fraction, to + (to - from) * fraction);
  }

  /** Sets the visible time range, clamped to the run. */
  window(from: number, to: number): void {
    const { end } = this;
    const margin = end * 0.01;
    const span = Math.min(Math.max(to - from, Math.min(2e3, end / 10)), end + 2 * margin);
    const begin = Math.min(Math.max(from, -margin), end + margin - span);
    // Round to whole nanoseconds, so that a link restores the exact view.
    this.set({ from: Math.round(begin), to: Math.round(begin + span) });
  }

  /** Moves the cursor one event forward or back. */
  step(direction: 1 | -1): void {
    const cursor = stepTo(this.run, this.view.cursor, direction);
    if (cursor !== null) this.set({ cursor, playing: false });
  }

  /** The URL fragment that restores the current view. */
  get link(): string {
    return linkTo(this.view);
  }

  /** The visible time range if it includes a time, or else a range of the same length around that time. */
  private rangeWith(time: number): Pick<View, 'from' | 'to'> {
    const { from, to } = this.view;
    if (time >= from && time <= to) return { from, to };
    const begin = Math.round(Math.max(time - (to - from) / 2, -(to - from) * 0.01));
    return { from: begin, to: begin + to - from };
  }

  /** Applies the URL fragment to a view, ignoring references to items that do not exist. */
  private withUrlState(view: View): View {
    const fromLink = viewOf(location.hash);
    const run = this.runs[fromLink.side ?? 0];
    if (fromLink.from === undefined || run === undefined) return view;
    const { header, op, message, log } = run;
    const counts = {
      op: op.start.length,
      message: message.sent.length,
      log: log.time.length,
      fault: header.faults.length,
      node: header.nodes.length,
    };
    const { selected = null, finding = 0 } = fromLink;
    return {
      ...view,
      ...fromLink,
      finding: finding < header.findings.length ? finding : 0,
      selected: selected !== null && selected.id < counts[selected.kind] ? selected : null,
    };
  }
}

/** A hook that returns the part of the view that `selector` selects, and re-renders the component only when that part changes. */
export function useView<T>(store: Store, selector: (view: View) => T): T {
  const [value, setValue] = useState(() => selector(store.view));
  useEffect(() => {
    const update = () => setValue(() => selector(store.view));
    update();
    return store.listen(update);
  }, [store]);
  return value;
}

/** Like `useView`, but debounced, for components that are expensive to render. */
export function useSettled<T>(store: Store, selector: (view: View) => T): T {
  const [value, setValue] = useState(() => selector(store.view));
  useEffect(() => store.listenSettled(() => setValue(() => selector(store.view))), [store]);
  return value;
}
