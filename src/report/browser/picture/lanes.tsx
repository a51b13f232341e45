import { useEffect, useMemo, useRef, useState } from 'preact/hooks';
import type { Finding } from '../format/header.ts';
import { atTime } from '../run/cursor.ts';
import { NO_FILTER } from '../run/filter.ts';
import { coreOf, type Run } from '../run/run.ts';
import { type Store, useSettled, useView } from '../view/store.ts';
import type { View } from '../view/view.ts';
import { drawBackdrop } from './backdrop.ts';
import { Canvas, type Draw } from './canvas.tsx';
import { drawClient } from './clients.ts';
import { describeTimeline } from './describe-timeline.ts';
import type { Frame } from './frame.ts';
import { type Drawn, hit } from './hit.ts';
import { Legend } from './legend.tsx';
import { drawCursor, drawDivergence, drawNames, drawPicked } from './marks.ts';
import { type DrawnMessages, drawMessages } from './messages.ts';
import { drawNodes, drawStepLabels } from './nodes.ts';
import { drawProcessChanges } from './processes.ts';
import { drawProof } from './proof.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, sceneOf } from './scene.ts';
import { Tip } from './tip.tsx';

interface Props {
  readonly store: Store;
  readonly side: number;
  /** The time at which the two runs diverge, if two are compared. */
  readonly diverged: number | undefined;
}

/** The timeline of a run: client lanes on top, node lanes below, messages between them, and faults in the background. */
export function Lanes({ store, side, diverged }: Props) {
  const drawn = useRef<Drawn | null>(null);
  const [rows, setRows] = useState({ all: 0, shown: 0 });
  const [hint, setHint] = useState('');
  const run = store.runs[side]!;
  const draw = useMemo<Draw>(
    () => (pen, width, height, ink) => {
      const view = side === store.view.side ? store.view : inactiveView(store.view);
      const proof = proofOf(store, run);
      const scene = sceneOf(run, view, wantedLanes(store), width, height);
      const frame: Frame = { pen, run, view, scene, ink, proof };
      drawBackdrop(frame);
      drawNodes(frame);
      const messages = drawMessages(frame);
      drawStepLabels(frame);
      for (const row of scene.rows) if (row.lane >= 0) drawClient(frame, row);
      drawProcessChanges(frame);
      drawCursor(frame);
      if (diverged !== undefined) drawDivergence(frame, diverged);
      drawProof(frame);
      drawPicked(frame);
      drawNames(frame);
      setHint(hintOf(frame, messages));
      drawn.current = { run, view, scene, arrows: messages.arrows, proof };
      if (scene.all !== rows.all || scene.shown !== rows.shown)
        setRows({ all: scene.all, shown: scene.shown });
    },
    [store, side, diverged, rows],
  );
  const ariaLabel = useSettled(store, ({ from, to }) =>
    describeTimeline(run, { from, to }, proofOf(store, run)),
  );
  const handlers = useMemo(() => gestures(store, side, () => drawn.current!), [store, side]);
  const selected = useView(store, (view) => (view.side === side ? view.selected : null));
  useEffect(() => {
    if (selected?.kind === 'op' && drawn.current) revealLane(store, drawn.current, run.laneOf(selected.id));
  }, [selected]);
  return (
    <div class="picture">
      <Tip store={store} side={side} />
      <Canvas
        store={store}
        draw={draw}
        name="lanes"
        class="lanes"
        role="img"
        aria-label={ariaLabel}
        tabIndex={0}
        {...handlers}
      />
      {rows.all > rows.shown && <ScrollBar store={store} {...rows} />}
      <Legend run={run} hint={hint} />
    </div>
  );
}

/** Brings a lane into the picture, if it is filtered out or scrolled away. */
function revealLane(store: Store, { scene }: Drawn, lane: number): void {
  if (scene.rows.some((row) => row.lane === lane)) return;
  store.set({ lanes: 'all', filter: NO_FILTER, scroll: Math.max(0, lane - 2) });
}

/** The current violation, if it belongs to this run. */
function proofOf({ proof }: Store, run: Run): Finding | undefined {
  return proof?.run === run ? proof.finding : undefined;
}

/**
 * Derives the view of the inactive run in a comparison. The selection, hover and cursor event belong to the active run, and are
 * removed.
 */
function inactiveView(view: View): View {
  return { ...view, selected: null, hover: null, cursor: atTime(view.cursor.time) };
}

/** The names of the lanes that the counterexample involves, or null to show all lanes. */
function wantedLanes({ view, proof }: Store): ReadonlySet<string> | null {
  if (view.lanes === 'all' || proof === undefined || proof.finding.ops.length === 0) return null;
  return new Set(coreOf(proof.finding).map((op) => proof.run.laneNames[proof.run.laneOf(op)]!));
}

function hintOf({ run, scene }: Frame, { arrows, hidden }: DrawnMessages): string {
  if (hidden > 0) return `zoom in to see ${hidden.toLocaleString('en')} more messages`;
  if (run.header.near !== null && arrows.length === 0) return 'messages are recorded only near violations';
  return scene.all > scene.shown ? 'scroll over the lane names to see more lanes' : '';
}

/** A scroll bar at the right edge of the timeline, for when not all lanes fit. */
function ScrollBar({
  store,
  all,
  shown,
}: {
  readonly store: Store;
  readonly all: number;
  readonly shown: number;
}) {
  const scroll = useView(store, (view) => view.scroll);
  return (
    <input
      type="range"
      class="scroll"
      aria-label="Lanes"
      min={0}
      max={all - shown}
      value={scroll}
      onInput={(event) => store.set({ scroll: Number(event.currentTarget.value) })}
    />
  );
}

/** Creates the mouse handlers: the wheel zooms, a drag pans, and a click shows details. */
function gestures(store: Store, side: number, drawn: () => Drawn) {
  let drag: { readonly x: number; readonly from: number; readonly to: number; moved: boolean } | null = null;
  const canvasOf = (event: Event) => event.currentTarget as HTMLCanvasElement;
  return {
    onWheel(event: WheelEvent) {
      event.preventDefault();
      const { scene } = drawn();
      if (event.offsetX < LEFT_MARGIN && scene.all > scene.shown) {
        const scroll = store.view.scroll + Math.sign(event.deltaY) * 3;
        store.set({ scroll: Math.min(Math.max(0, scroll), scene.all - scene.shown) });
      } else if (Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey) {
        store.pan((event.deltaX || event.deltaY) / 900);
      } else {
        // A touchpad pinch arrives as a wheel event with ctrl, in much smaller steps.
        const factor = 1.0018 ** (event.deltaY * (event.ctrlKey ? 6 : 1));
        store.zoom(factor, scene.time(Math.max(LEFT_MARGIN, event.offsetX)));
      }
    },
    onPointerDown(event: PointerEvent) {
      const { from, to } = store.view;
      drag = { x: event.offsetX, from, to, moved: false };
      canvasOf(event).setPointerCapture(event.pointerId);
    },
    onPointerMove(event: PointerEvent) {
      if (drag === null) return setHover(store, side, hit(drawn(), event.offsetX, event.offsetY), event);
      const moved = event.offsetX - drag.x;
      drag.moved ||= Math.abs(moved) > 3;
      if (!drag.moved) return;
      const shift = (moved / (drawn().scene.width - LEFT_MARGIN - RIGHT_MARGIN)) * (drag.to - drag.from);
      store.window(drag.from - shift, drag.to - shift);
    },
    onPointerUp(event: PointerEvent) {
      const isDragged = drag?.moved;
      drag = null;
      if (isDragged) return;
      const thing = hit(drawn(), event.offsetX, event.offsetY);
      if (thing !== null) return store.select(thing, side);
      // A click on the background moves the cursor, which sets the time at which states are shown.
      const time = Math.min(Math.max(0, Math.round(drawn().scene.time(event.offsetX))), store.view.to);
      store.set({ side, selected: null, ...(event.offsetX > LEFT_MARGIN ? { cursor: atTime(time) } : {}) });
    },
    onPointerLeave() {
      store.set({ hover: null, pointer: null });
    },
    onDblClick(event: MouseEvent) {
      store.zoom(0.25, drawn().scene.time(event.offsetX));
    },
  };
}

function setHover(store: Store, side: number, hover: View['hover'], event: PointerEvent): void {
  const canvas = event.currentTarget as HTMLCanvasElement;
  canvas.style.cursor = hover === null ? 'grab' : 'pointer';
  const previous = store.view.hover;
  if (hover?.id === previous?.id && hover?.kind === previous?.kind) return;
  const pointer = { x: event.offsetX, y: event.offsetY, side, width: canvas.clientWidth };
  store.set({ hover, pointer });
}
