import type { Finding } from '../format/header.ts';
import { LEVEL } from '../format/tables.ts';
import type { Selectable } from '../run/cursor.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { View } from '../view/view.ts';
import { barOf } from './clients.ts';
import type { Arrow } from './messages.ts';
import { LEFT_MARGIN, type Row, type Scene } from './scene.ts';

/** The tolerance for hit testing, in px. */
const TOLERANCE = 5;

/** The shapes that were last drawn on the canvas, with their positions. */
export interface Drawn {
  readonly run: Run;
  readonly view: Pick<View, 'filter'>;
  readonly scene: Scene;
  readonly arrows: readonly Arrow[];
  readonly proof: Finding | undefined;
}

/** Returns the item at a point. Operations, log lines and messages take precedence over the faults behind them. */
export function hit(drawn: Drawn, x: number, y: number): Selectable | null {
  const { scene, run } = drawn;
  const row = scene.rows.find((candidate) => y >= candidate.y && y < candidate.y + candidate.height);
  if (x < LEFT_MARGIN) return row === undefined || row.node < 0 ? null : { kind: 'node', id: row.node };
  if (row !== undefined && row.lane >= 0 && y > barOf(row).y - 20) {
    const op = operationAt(drawn, row.lane, x);
    if (op !== undefined) return { kind: 'op', id: op };
  }
  const line = row === undefined || row.node < 0 ? undefined : logAt(drawn, row, x);
  if (line !== undefined) return { kind: 'log', id: line };
  const message = arrowAt(drawn.arrows, x, y);
  if (message !== undefined) return { kind: 'message', id: message };
  if (y > scene.top || y < scene.top - 20) return null;
  const fault = run.header.faults.findLastIndex(
    ({ begin, end }) => scene.x(begin) <= x + 2 && scene.x(end) >= x - 2,
  );
  return fault < 0 ? null : { kind: 'fault', id: fault };
}

function operationAt({ run, view, scene, proof }: Drawn, lane: number, x: number): number | undefined {
  const { start } = run.op;
  const proofOp = proof?.ops.find(
    (op) =>
      run.laneOf(op) === lane &&
      scene.x(start[op]!) - TOLERANCE <= x &&
      scene.x(run.end(op)) + TOLERANCE >= x,
  );
  if (proofOp !== undefined) return proofOp;
  const { all } = run.lanes(view.filter)[lane]!;
  const op = all[binarySearch(all.length, (i) => scene.x(run.end(all[i]!)) >= x - TOLERANCE / 2)];
  return op !== undefined && scene.x(start[op]!) <= x + TOLERANCE / 2 ? op : undefined;
}

/** The log line at a point. A crash takes precedence over nearby lines, which it also covers in the picture. */
function logAt({ run: { log }, scene }: Drawn, { node }: Row, x: number): number | undefined {
  let firstLine: number | undefined;
  const from = binarySearch(log.time.length, (i) => scene.x(log.time[i]!) >= x - TOLERANCE);
  for (let i = from; i < log.time.length && scene.x(log.time[i]!) <= x + TOLERANCE; i++) {
    if (log.node[i]! - 1 !== node) continue;
    if (log.level[i] === LEVEL.crash) return i;
    firstLine ??= i;
  }
  return firstLine;
}

function arrowAt(arrows: readonly Arrow[], x: number, y: number): number | undefined {
  let best: number | undefined;
  let bestDistance = TOLERANCE;
  for (const arrow of arrows) {
    const distance = distanceTo(arrow, x, y);
    if (distance > bestDistance) continue;
    bestDistance = distance;
    best = arrow.message;
  }
  return best;
}

function distanceTo({ x0, y0, x1, y1 }: Arrow, x: number, y: number): number {
  const [dx, dy] = [x1 - x0, y1 - y0];
  const fraction = Math.min(1, Math.max(0, ((x - x0) * dx + (y - y0) * dy) / (dx * dx + dy * dy || 1)));
  return Math.hypot(x - x0 - fraction * dx, y - y0 - fraction * dy);
}
