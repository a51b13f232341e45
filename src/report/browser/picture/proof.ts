import type { Finding } from '../format/header.ts';
import { REASONS } from '../format/names.ts';
import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import { barOf } from './clients.ts';
import type { Frame } from './frame.ts';
import { arrowHead, badge, pill, truncateToWidth, widthOf, write, writeAbove } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, type Row } from './scene.ts';

/** The minimum lane height, in px, for labels above or below the bars. */
const MIN_HEIGHT_FOR_LABELS = 40;

/** The position of a counterexample operation and of its label. */
interface Placement {
  readonly op: number;
  readonly row: Row;
  readonly x0: number;
  readonly x1: number;
  readonly y: number;
  readonly height: number;
  /** Labels go above the bar in the first lane and below it in other lanes, which leaves room for arrows between the lanes. */
  readonly above: boolean;
  readonly label: Label;
}

interface Label {
  readonly left: number;
  readonly right: number;
  readonly y: number;
  readonly text: string;
}

/** Draws the counterexample's operations on top of everything else, numbered as in the text, with arrows between them. */
export function drawProof(frame: Frame): void {
  const { pen, run, view, ink, proof } = frame;
  if (proof === undefined) return;
  const placements: Placement[] = [];
  for (const op of proof.ops) {
    const placement = placementOf(frame, op, placements);
    if (placement !== undefined) placements.push(placement);
  }
  for (const { op, x0, x1, y, height } of placements) {
    const isHovered = view.hover?.kind === 'op' && view.hover.id === op;
    pill(pen, x0, y - 1, x1 - x0, height + 2, isHovered ? ink.proof : ink['proof-soft'], ink.proof);
  }
  // Draw the dependencies only if there are at most two; more would be unreadable. The text panel has its own diagram for cycles.
  const dependencies = dependenciesOf(run, proof);
  for (const { from, to, text } of dependencies.length <= 2 ? dependencies : []) {
    const [a, b] = [from, to].map((op) => placements.find((placement) => placement.op === op));
    if (a !== undefined && b !== undefined) drawDependency(frame, a, b, text);
  }
  for (const { op, label } of placements) {
    badge(pen, String(proof.ops.indexOf(op) + 1), label.left, label.y, ink.proof, ink.paper);
    if (label.text !== '')
      writeAbove(pen, ink.paper, label.text, label.left + 14, label.y + 0.5, ink.ink, 12, 'left', 600);
  }
  drawLogged(frame, proof);
}

/** Draws the entries of nodes' logs at their times. Each entry's text is truncated where the next entry begins. */
function drawLogged({ pen, scene, view, ink }: Frame, { logged, ops }: Finding): void {
  const visible = logged
    .flatMap(({ op, node, text, time }) => {
      const row = scene.rowOf(node);
      const isVisible = time !== null && row !== undefined && time >= view.from && time <= view.to;
      return isVisible ? [{ op, text, row, x: scene.x(time) }] : [];
    })
    .sort((a, b) => a.x - b.x);
  visible.forEach(({ op, text, row, x }, i) => {
    const next = visible.slice(i + 1).find((other) => other.row === row)?.x ?? scene.width;
    const y = row.y + row.height / 2;
    const words = truncateToWidth(pen, text, next - x - 26, 12, 600);
    if (words !== '') writeAbove(pen, ink.paper, words, x + 13, y + 0.5, ink.ink, 12, 'left', 600);
    badge(pen, String(ops.indexOf(op) + 1), x, y, ink.proof, ink.paper);
  });
}

function placementOf(frame: Frame, op: number, earlier: readonly Placement[]): Placement | undefined {
  const { run, view, scene } = frame;
  const row = scene.rows.find(({ lane }) => lane === run.laneOf(op));
  if (row === undefined || run.end(op) < view.from || run.op.start[op]! > view.to) return undefined;
  const x0 = Math.max(LEFT_MARGIN, scene.x(run.op.start[op]!));
  const x1 = Math.min(scene.width - RIGHT_MARGIN, Math.max(scene.x(run.end(op)), x0 + 4));
  const { y, height } = barOf(row);
  const above = row === scene.rows[0];
  const bar = { op, row, x0, x1, y, height, above };
  return {
    ...bar,
    label: row.height < MIN_HEIGHT_FOR_LABELS ? labelWithin(frame, bar) : labelOf(frame, bar, earlier),
  };
}

function labelText({ run, proof }: Frame, op: number): string {
  const answer = completionLabel(run, op);
  return `${invocationLabel(run, op, proof!.keys)}${answer === 'ok' ? '' : ` = ${answer}`}`;
}

/** Places a label inside the bar. If only the counterexample's lanes are shown, a short bar's label may extend past the bar. */
function labelWithin(frame: Frame, { op, x0, x1, y, height }: Omit<Placement, 'label'>): Label {
  const { pen, scene, view } = frame;
  const words = labelText(frame, op);
  const width = widthOf(pen, words, 12, 600) + 26;
  const middle = y + height / 2;
  if (height >= 14 && width <= x1 - x0) return { left: x0 + 11, right: x1, y: middle, text: words };
  const hasRoom =
    height >= 14 && view.lanes === 'proof' && x1 - x0 < 18 && x0 + width < scene.width - RIGHT_MARGIN;
  return { left: x0 + 2, right: x0 + (hasRoom ? width : 12), y: middle, text: hasRoom ? words : '' };
}

function labelOf(
  frame: Frame,
  { op, row, x0, x1, y, height, above }: Omit<Placement, 'label'>,
  earlier: readonly Placement[],
): Label {
  const { pen, scene } = frame;
  const text = truncateToWidth(pen, labelText(frame, op), 250, 12, 600);
  const width = widthOf(pen, text, 12, 600) + 16;
  const preferredLeft = Math.max(LEFT_MARGIN + 9, Math.min(x0 + 2, scene.width - RIGHT_MARGIN - width));
  const firstFreeX = Math.max(
    0,
    ...earlier.filter((placed) => placed.row === row).map(({ label }) => label.right + 14),
  );
  const left = Math.max(preferredLeft, firstFreeX);
  // A label may shift along its bar to avoid the previous label. If the bar is too short for that, only the number is shown.
  const fits = left === preferredLeft || (left < x1 && left + width < scene.width - RIGHT_MARGIN);
  return {
    left,
    right: left + (fits ? width : 12),
    y: above ? y - 13 : y + height + 14,
    text: fits ? text : '',
  };
}

/** A labelled dependency between two operations. */
interface Dependency {
  readonly from: number;
  readonly to: number;
  readonly text: string;
}

/** Selects the dependencies to draw, such as which write a read saw or missed. Time order is visible without arrows, and is left out. */
function dependenciesOf(run: Run, { edges, ops, kind }: Finding): Dependency[] {
  if (edges.length > 0)
    return edges
      .filter((edge) => edge.kind !== 'process' && edge.kind !== 'realtime')
      .map(({ from, to, kind: why }) => ({ from, to, text: REASONS[why] ?? why }));
  if (kind !== 'stale-read') return [];
  // Link a stale read to the write whose value it returned.
  const read = ops.findLast((op) => run.value(op, 'asked') === '' && run.value(op, 'answered') !== '');
  if (read === undefined) return [];
  const found = run.value(read, 'answered');
  const written = ops.find((op) => op !== read && run.value(op, 'asked') === found);
  return written === undefined ? [] : [{ from: read, to: written, text: `still found ${found}` }];
}

/** Draws a dependency as an arrow from one bar to the other's label, or from bar to bar within one lane. */
function drawDependency({ pen, ink }: Frame, a: Placement, b: Placement, text: string): void {
  const isSameRow = a.row === b.row;
  const xa = (a.x0 + a.x1) / 2;
  const beside = xa > b.label.right ? b.label.right + 5 : b.label.left - 12;
  const xb = isSameRow ? (b.x0 + b.x1) / 2 : beside;
  if (Math.abs(xa - xb) < 24) return;
  const isUp = isSameRow ? !a.above : a.y > b.y;
  const ya = isUp ? a.y - 2 : a.y + a.height + 2;
  const yb = isSameRow ? ya : b.label.y;
  const bend = isSameRow ? { x: (xa + xb) / 2, y: ya + (isUp ? -30 : 30) } : { x: xa, y: yb };
  pen.strokeStyle = ink.proof;
  pen.lineWidth = 1.5;
  pen.setLineDash([5, 3]);
  pen.beginPath();
  pen.moveTo(xa, ya);
  if (isSameRow) {
    pen.quadraticCurveTo(bend.x, bend.y, xb, yb);
  } else {
    pen.arcTo(bend.x, bend.y, xb, yb, Math.min(12, Math.abs(xa - xb), Math.abs(ya - yb)));
    pen.lineTo(xb, yb);
  }
  pen.stroke();
  pen.setLineDash([]);
  arrowHead(pen, bend.x, bend.y, xb, yb, ink.proof, 8);
  const width = widthOf(pen, text, 11, 600) + 12;
  if (Math.abs(xa - xb) < width + 24) return;
  const [x, y] = [(xa + xb) / 2, isSameRow ? (ya + bend.y) / 2 : yb];
  pill(pen, x - width / 2, y - 8, width, 16, ink.paper);
  write(pen, text, x, y + 0.5, ink.proof, 11, 'center', 600);
}
