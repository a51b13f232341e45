import { useMemo } from 'preact/hooks';
import { digits, isTimed, unitName } from '../run/clock.ts';
import { type Run, spanOf } from '../run/run.ts';
import { levelOf, type Summary, summarize } from '../run/summary.ts';
import type { Store } from '../view/store.ts';
import type { View } from '../view/view.ts';
import { bandsOf } from './backdrop.ts';
import { Canvas, type Draw } from './canvas.tsx';
import type { Palette } from './palette.ts';
import { line, write } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, ticks } from './scene.ts';

/** The heights in px of the time axis, and of the strip for violation markers. */
const AXIS = 16;
const MARKER_STRIP = 12;

const LATENCIES = [
  ['1 ms', 1e6],
  ['100 ms', 1e8],
  ['10 s', 1e10],
] as const;

/** The layout of the overview, in pixels, and the context to draw it with. */
interface Layout {
  readonly pen: CanvasRenderingContext2D;
  readonly ink: Palette;
  readonly x: (time: number) => number;
  readonly right: number;
  readonly top: number;
  /** The boundary between the latency chart (above) and the throughput chart (below). */
  readonly middle: number;
  readonly bottom: number;
  readonly height: number;
}

/** A chart of the whole run's latency and throughput, with a frame around the part that the lanes show. */
export function Overview({ store, run }: { readonly store: Store; readonly run: Run }) {
  const summary = useMemo(() => summarize(run), [run]);
  const draw = useMemo<Draw>(
    () => (pen, width, height, ink) => {
      const right = width - RIGHT_MARGIN;
      const layout: Layout = {
        pen,
        ink,
        x: (time) => LEFT_MARGIN + (time / store.end) * (right - LEFT_MARGIN),
        right,
        top: MARKER_STRIP,
        middle: MARKER_STRIP + (height - AXIS - MARKER_STRIP) * 0.58,
        bottom: height - AXIS,
        height,
      };
      drawFaults(layout, run);
      if (isTimed()) drawLatencies(layout, summary);
      drawRates(layout, summary);
      drawAxis(layout, store.end);
      drawWindow(layout, store.view);
      if (store.proof?.run === run) drawFindings(layout, run, store.view.finding);
    },
    [store, run, summary],
  );
  const handlers = useMemo(() => gestures(store), [store]);
  return (
    <Canvas store={store} draw={draw} name="overview" class="overview" aria-hidden="true" {...handlers} />
  );
}

function drawFaults({ pen, ink, x, top, bottom }: Layout, run: Run): void {
  for (const { begin, end } of bandsOf(run.header.faults)) {
    const width = Math.max(1.5, x(end) - x(begin));
    pen.fillStyle = ink['fault-soft'];
    pen.fillRect(x(begin), top, width, bottom - top);
    pen.fillStyle = ink['fault-line'];
    pen.fillRect(x(begin), top, width, 2);
  }
}

/** Draws the median latency as a line, and the range up to the 98th percentile as a shaded area. */
function drawLatencies({ pen, ink, right, top, middle, x }: Layout, { median, slow, span }: Summary): void {
  const y = (level: number) => middle - 5 - level * (middle - top - 10);
  for (const [label, nanos] of LATENCIES) {
    const at = y(levelOf(nanos));
    line(pen, LEFT_MARGIN, at, right, at, ink.line);
    write(pen, label, LEFT_MARGIN - 14, at, ink.soft, 10, 'right');
  }
  const width = Math.max(1, x(span) - x(0));
  pen.fillStyle = ink.ok;
  median.forEach((level, i) => {
    if (Number.isNaN(level)) return;
    const from = y(slow[i]!);
    pen.globalAlpha = 0.4;
    pen.fillRect(x(i * span), from, width, Math.max(1.5, y(level) - from));
    pen.globalAlpha = 1;
    pen.fillRect(x(i * span), y(level) - 1, width, 2);
  });
}

/** Draws throughput as stacked bars: ok at the bottom, then failed, then unknown. */
function drawRates({ pen, ink, middle, bottom, x }: Layout, { counts, most, span }: Summary): void {
  const room = bottom - middle - 4;
  const step = x(span) - x(0);
  const width = Math.max(1, step - (step > 3 ? 0.5 : 0));
  const colours = [ink['ok-soft'], ink.fail, ink.info];
  for (let i = 0; i < counts[0].length; i++) {
    let base = bottom;
    counts.forEach((count, outcome) => {
      const barHeight = (count[i]! / most) * room;
      pen.fillStyle = colours[outcome]!;
      pen.fillRect(x(i * span), base - barHeight, width, barHeight);
      base -= barHeight;
    });
  }
  // A rate is meaningless for a very short run.
  if (!isTimed() || span * counts[0].length <= 1e9) return;
  const rate = Math.round(most / (span / 1e9)).toLocaleString('en');
  write(pen, `${rate} ops/s`, LEFT_MARGIN - 14, middle + 6, ink.soft, 10, 'right');
}

function drawAxis({ pen, ink, x, right, bottom, height }: Layout, end: number): void {
  line(pen, LEFT_MARGIN, bottom, right, bottom, ink.faint);
  const { times, step } = ticks(0, end, right - LEFT_MARGIN);
  for (const time of times)
    if (x(time) < right - 16) write(pen, digits(time, step), x(time), height - 6, ink.soft, 10, 'center');
  write(pen, unitName(), right, height - 6, ink.soft, 10, 'right');
}

/** Draws the window: the part of the run that the lanes show. */
function drawWindow({ pen, ink, x, right, top, bottom }: Layout, view: View): void {
  const [from, to] = [Math.max(LEFT_MARGIN, x(view.from)), Math.min(right, x(view.to))];
  pen.fillStyle = ink.pick;
  pen.globalAlpha = 0.1;
  if (to - from < (right - LEFT_MARGIN) * 0.9) pen.fillRect(from, top, to - from, bottom - top);
  pen.globalAlpha = 1;
  pen.strokeStyle = ink.pick;
  pen.lineWidth = 1.5;
  pen.strokeRect(from, top - 1, Math.max(3, to - from), bottom - top + 1);
}

function drawFindings({ pen, ink, x }: Layout, run: Run, chosen: number): void {
  run.header.findings.forEach((finding, i) => {
    const span = spanOf(run, finding);
    if (span === undefined) return;
    const at = x(span.end);
    pen.fillStyle = ink.proof;
    pen.globalAlpha = i === chosen ? 1 : 0.4;
    pen.beginPath();
    pen.moveTo(at - 5, 0);
    pen.lineTo(at + 5, 0);
    pen.lineTo(at, 9);
    pen.fill();
    pen.globalAlpha = 1;
  });
}

/** Creates the mouse handlers: the window follows the pointer while the button is down, and the wheel zooms. */
function gestures(store: Store) {
  let isDragging = false;
  const move = (event: PointerEvent) => {
    const { from, to } = store.view;
    const width = (event.currentTarget as HTMLElement).clientWidth - LEFT_MARGIN - RIGHT_MARGIN;
    const time = ((event.offsetX - LEFT_MARGIN) / width) * store.end;
    store.window(time - (to - from) / 2, time + (to - from) / 2);
  };
  return {
    onWheel(event: WheelEvent) {
      event.preventDefault();
      store.zoom(1.0018 ** event.deltaY);
    },
    onPointerDown(event: PointerEvent) {
      isDragging = true;
      (event.currentTarget as HTMLElement).setPointerCapture(event.pointerId);
      move(event);
    },
    onPointerMove(event: PointerEvent) {
      if (isDragging) move(event);
    },
    onPointerUp() {
      isDragging = false;
    },
  };
}
