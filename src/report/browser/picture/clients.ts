import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import { binarySearch, firstAfter } from '../run/search.ts';
import type { Frame } from './frame.ts';
import { truncateToWidth, write } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, type Row } from './scene.ts';

/** The top and height of the operation bars in a lane. */
export function barOf({ y, height }: Row): { readonly y: number; readonly height: number } {
  const size = Math.max(3, Math.min(height - 4, 18));
  return { y: y + (height - size) / 2, height: size };
}

/**
 * Draws the operations of a lane. Binary search skips operations on pixels that are already painted, so the cost depends
 * on the lane's width and not on the number of operations.
 */
export function drawClient(frame: Frame, row: Row): void {
  const { pen, run, view, ink, proof } = frame;
  const { all, bad } = run.lanes(view.filter)[row.lane]!;
  const bar = barOf(row);
  // When the counterexample is shown, fade the other operations.
  pen.globalAlpha = view.lanes === 'proof' && proof !== undefined ? 0.55 : 1;
  // Adjacent narrow operations are merged into one bar.
  let merged = { from: 0, to: 0 };
  const drawMerged = () => {
    pen.fillStyle = ink['ok-soft'];
    pen.fillRect(merged.from, bar.y, merged.to - merged.from, bar.height);
  };
  forEachVisible(frame, all, (op, x0, x1) => {
    if (run.op.outcome[op] !== 0) return;
    if (x1 - x0 <= 4) {
      if (x0 <= merged.to + 0.6) merged.to = x1;
      else {
        drawMerged();
        merged = { from: x0, to: x1 };
      }
      return;
    }
    pen.fillStyle = ink['ok-soft'];
    pen.fillRect(x0, bar.y, x1 - x0 - 1, bar.height);
    drawLabel(frame, op, x0, x1 - x0 - 1, bar.y + bar.height / 2 + 0.5, bar.height, ink.ink);
  });
  drawMerged();
  pen.globalAlpha = 1;
  forEachVisible(frame, bad, (op, x0, x1) =>
    drawUnsuccessful(frame, bar, op, x0, Math.max(1.5, x1 - x0 - 1)),
  );
}

/** Draws a `fail` as a low bar and an `info` as a tall hollow bar, so that they differ by more than colour. */
function drawUnsuccessful(
  frame: Frame,
  bar: { readonly y: number; readonly height: number },
  op: number,
  x: number,
  width: number,
): void {
  const { pen, run, ink } = frame;
  const isUnknown = run.op.outcome[op] === 2;
  pen.fillStyle = isUnknown ? ink.info : ink.fail;
  if (isUnknown && width > 3) {
    pen.globalAlpha = 0.18;
    pen.fillRect(x, bar.y, width, bar.height);
    pen.globalAlpha = 1;
    pen.strokeStyle = ink.info;
    pen.lineWidth = 1;
    pen.setLineDash([3, 2]);
    pen.strokeRect(x + 0.5, bar.y + 0.5, width - 1, bar.height - 1);
    pen.setLineDash([]);
  } else {
    pen.fillRect(x, bar.y + bar.height * 0.6, width, bar.height * 0.4);
  }
  drawLabel(frame, op, x, width, bar.y + bar.height * (isUnknown ? 0.5 : 0.34), bar.height, ink.soft);
}

function drawLabel(
  { pen, run, proof }: Frame,
  op: number,
  x: number,
  width: number,
  y: number,
  height: number,
  ink: string,
): void {
  // Operations of the counterexample are labelled separately.
  if (width <= 34 || height <= 11 || proof?.ops.includes(op)) return;
  const answer = completionLabel(run, op);
  const label = answer === 'ok' ? invocationLabel(run, op) : `${invocationLabel(run, op)}: ${answer}`;
  write(pen, truncateToWidth(pen, label, width - 8), x + 4, y, ink);
}

/** Calls `draw` for each operation that is distinguishable at this zoom level. */
function forEachVisible(
  { run, view: { from, to }, scene: { x, time, width } }: Frame,
  ops: Uint32Array,
  draw: (op: number, x0: number, x1: number) => void,
): void {
  const right = width - RIGHT_MARGIN;
  let i = binarySearch(ops.length, (j) => run.end(ops[j]!) >= from);
  while (i < ops.length && run.op.start[ops[i]!]! <= to) {
    const op = ops[i]!;
    const x0 = Math.max(LEFT_MARGIN, x(run.op.start[op]!));
    const x1 = Math.min(right, Math.max(x(run.end(op)), x0 + 1));
    draw(op, x0, x1);
    i++;
    if (i < ops.length && x(run.end(ops[i]!)) < x1 + 0.5) {
      const nextFreeTime = time(x1 + 0.5);
      i = firstAfter(i, ops.length, (j) => run.end(ops[j]!) >= nextFreeTime);
    }
  }
}
