import { CLIENTS } from '../../../core/faults/fault.ts';
import { FATE } from '../format/tables.ts';
import { coreOf, type Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { Frame } from './frame.ts';
import { arrowHead, cross, line, widthOf, writeAbove } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, type Scene } from './scene.ts';

/** If at most `MAX_ARROWS` messages are in view, all are drawn; more would be unreadable. At most `MAX_LABELS` arrows get labels. */
const MAX_ARROWS = 180;
const MAX_LABELS = 46;
/** With more messages than this in view, no arrows are drawn, because filtering the messages would be too slow. */
const MAX_SCANNED = 60_000;

/** When messages are sampled, each link between two nodes gets at most one arrow per column of this width, in px. */
const SAMPLE_WIDTH = 26;

/** An arrow that was drawn, kept for hit testing. */
export interface Arrow {
  readonly message: number;
  readonly x0: number;
  readonly y0: number;
  readonly x1: number;
  readonly y1: number;
}

export interface DrawnMessages {
  readonly arrows: readonly Arrow[];
  readonly hidden: number;
}

/**
 * Draws messages as arrows. When too many are in view, draws only the messages of the counterexample's operations and a sample of
 * the traffic between nodes.
 */
export function drawMessages(frame: Frame): DrawnMessages {
  const { pen, run, view, scene } = frame;
  const { sent } = run.message;
  const slowest = Math.min(run.slowest, (view.to - view.from) * 2);
  const begin = binarySearch(sent.length, (i) => sent[i]! >= view.from - slowest);
  const end = binarySearch(sent.length, (i) => sent[i]! > view.to);
  const showsAll = end - begin <= MAX_ARROWS;
  if (!showsAll && end - begin > MAX_SCANNED) return { arrows: [], hidden: end - begin };
  const isInCounterexample = counterexampleMessages(frame);
  const isSampled = sampler(frame);
  const arrows: Arrow[] = [];
  pen.save();
  pen.beginPath();
  pen.rect(LEFT_MARGIN, scene.top, scene.width - LEFT_MARGIN - RIGHT_MARGIN, scene.height);
  pen.clip();
  for (let i = begin; i < end; i++) {
    const isHighlighted = isInCounterexample(i);
    if (!showsAll && !isHighlighted && !isSampled(i)) continue;
    const arrow = arrowOf(run, scene, i);
    if (arrow === undefined) continue;
    arrows.push(arrow);
    drawArrow(frame, arrow, isHighlighted);
  }
  if (showsAll && arrows.length <= MAX_LABELS) drawLabels(frame, arrows);
  pen.restore();
  return { arrows, hidden: showsAll ? 0 : end - begin - arrows.length };
}

/** Returns a predicate that selects the first message of each link between nodes in each column. Call it on the messages in order. */
function sampler({ run, scene }: Frame): (message: number) => boolean {
  const { sent, from, to } = run.message;
  const { nodes } = run.header;
  const clients = nodes.indexOf(CLIENTS);
  const isNode = (endpoint: number) => endpoint < nodes.length && endpoint !== clients;
  const columns = new Map<number, number>();
  return (i) => {
    if (from[i] === to[i] || !isNode(from[i]!) || !isNode(to[i]!)) return false;
    const link = from[i]! * nodes.length + to[i]!;
    const column = Math.floor(scene.x(sent[i]!) / SAMPLE_WIDTH);
    const isFirst = columns.get(link) !== column;
    columns.set(link, column);
    return isFirst;
  };
}

/** Returns a predicate for the messages that a client sent or received during one of its operations in the counterexample. */
function counterexampleMessages({ run, view, proof }: Frame): (message: number) => boolean {
  const ops = proof === undefined ? [] : coreOf(proof);
  if (ops.length === 0) return () => false;
  const duration =
    Math.max(...ops.map((op) => run.end(op))) - Math.min(...ops.map((op) => run.op.start[op]!));
  // When the view is zoomed out this far, the messages would merge into one line, so none is highlighted.
  if (view.to - view.from > 4 * (duration + 1e6)) return () => false;
  const spans = ops.map((op) => ({ client: run.callerOf(op), begin: run.op.start[op]!, end: run.end(op) }));
  const { sent, from, to } = run.message;
  return (i) =>
    spans.some(
      ({ client, begin, end }) =>
        (from[i] === client || to[i] === client) && sent[i]! >= begin && sent[i]! <= end,
    );
}

/** Computes the arrow from the sender's row (a client's bar or a node's line) to the receiver's row. A lost message ends halfway. */
function arrowOf({ message }: Run, scene: Scene, i: number): Arrow | undefined {
  const [a, b] = [scene.rowOf(message.from[i]!), scene.rowOf(message.to[i]!)];
  if (a === undefined || b === undefined) return undefined;
  const direction = b.y > a.y ? 1 : -1;
  const y0 = a.y + a.height / 2 + (a.lane >= 0 ? 9 * direction : 0);
  const yb = b.y + b.height / 2 - (b.lane >= 0 ? 9 * direction : 0);
  const x0 = scene.x(message.sent[i]!);
  if (message.took[i] !== 0)
    return { message: i, x0, y0, x1: scene.x(message.sent[i]! + message.took[i]! - 1), y1: yb };
  return { message: i, x0, y0, x1: x0 + Math.min(14, Math.abs(yb - y0) * 0.3), y1: y0 + (yb - y0) * 0.5 };
}

function drawArrow({ pen, run, view, ink }: Frame, arrow: Arrow, isHighlighted: boolean): void {
  const { message, x0, y0, x1, y1 } = arrow;
  const isLost = run.message.fate[message] !== FATE.received;
  const isSelected = [view.selected, view.hover].some(
    (item) => item?.kind === 'message' && item.id === message,
  );
  const involvesClients = [run.message.from, run.message.to].some(
    (ends) => run.header.nodes[ends[message]!] === CLIENTS,
  );
  const colour = isSelected ? ink.pick : isLost ? ink['fault-line'] : isHighlighted ? ink.proof : ink.wire;
  pen.globalAlpha = isSelected || isHighlighted || isLost ? 1 : involvesClients ? 0.3 : 0.75;
  if (isLost) pen.setLineDash([3, 3]);
  line(pen, x0, y0, x1, y1, colour, isSelected ? 2.5 : 1);
  pen.setLineDash([]);
  if (isLost) cross(pen, x1, y1, 3, colour);
  else arrowHead(pen, x0, y0, x1, y1, colour);
  pen.globalAlpha = 1;
  // A dot marks where the message is at the cursor's time.
  const { time } = view.cursor;
  const [begin, duration] = [run.message.sent[message]!, run.message.took[message]! - 1];
  if (duration <= 0 || time <= begin || time >= begin + duration) return;
  const progress = (time - begin) / duration;
  pen.fillStyle = ink.pick;
  pen.beginPath();
  pen.arc(x0 + (x1 - x0) * progress, y0 + (y1 - y0) * progress, 3.5, 0, 2 * Math.PI);
  pen.fill();
}

/** Labels each arrow with its message kind, about a third of the way along, unless labels would overlap. */
function drawLabels({ pen, run, ink }: Frame, arrows: readonly Arrow[]): void {
  const placedLabels: { readonly x: number; readonly y: number; readonly width: number }[] = [];
  for (const { message, x0, y0, x1, y1 } of arrows) {
    const name = run.header.messageKinds[run.message.kind[message]!]!;
    if (name === '' || run.message.took[message] === 0 || Math.abs(y1 - y0) < 24) continue;
    const [x, y] = [x0 + (x1 - x0) * 0.36 + 5, y0 + (y1 - y0) * 0.36];
    const width = widthOf(pen, name, 10);
    const isFree = placedLabels.every(
      (other) => Math.abs(other.y - y) >= 11 || x >= other.x + other.width + 3 || other.x >= x + width + 3,
    );
    if (!isFree) continue;
    placedLabels.push({ x, y, width });
    writeAbove(pen, ink.paper, name, x, y, ink.soft, 10);
  }
}
