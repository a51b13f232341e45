import { barOf } from './clients.ts';
import type { Frame } from './frame.ts';
import { fittedEnd, line, pill, truncateToWidth, widthOf, write } from './pen.ts';
import { laneLabel } from './processes.ts';
import { LEFT_MARGIN, RIGHT_MARGIN } from './scene.ts';

/** Draws the names of the lanes and nodes, with a bar beside the nodes of each group. */
export function drawNames(frame: Frame): void {
  const { pen, run, view, scene, ink } = frame;
  const { names, byEnds } = run.nodeNames;
  const shorten = byEnds ? fittedEnd : truncateToWidth;
  pen.fillStyle = ink.paper;
  pen.fillRect(0, 0, LEFT_MARGIN - 1, scene.height);
  for (const group of run.header.groups ?? []) {
    const rows = scene.rows.filter(({ node }) => group.includes(node));
    const [first, last] = [rows[0], rows.at(-1)];
    if (first === undefined || last === undefined) continue;
    line(pen, 0, first.y, scene.width - RIGHT_MARGIN, first.y, ink.line);
    pen.fillStyle = ink.faint;
    pen.fillRect(LEFT_MARGIN - 9, first.y + 3, 3, last.y + last.height - first.y - 6);
  }
  scene.rows.forEach(({ lane, node, y, height }, i) => {
    if (height < 9 && i % 5 !== 0) return;
    const name = lane < 0 ? run.header.nodes[node]! : laneLabel(frame, lane);
    const isSelected = node >= 0 && view.log.node === name;
    const colour = isSelected ? ink.pick : node >= 0 ? ink.ink : ink.soft;
    const size = Math.min(12, Math.max(9, height * 0.7));
    const weight = lane < 0 ? 600 : 400;
    // The nodes of a role differ only in their numbers.
    const number = run.header.groups && lane < 0 ? name.replace(/^[a-z]+/, '') : '';
    const stem = number === '' ? (names.get(name) ?? name) : name.slice(0, -number.length);
    write(
      pen,
      (node < 0 ? fittedEnd : shorten)(
        pen,
        stem,
        LEFT_MARGIN - 16 - widthOf(pen, number, size, weight),
        size,
        weight,
      ) + number,
      LEFT_MARGIN - 14,
      y + height / 2 + 0.5,
      colour,
      size,
      'right',
      weight,
    );
  });
}

/** Draws a frame around the selected operation. */
export function drawPicked({ pen, run, view, scene, ink }: Frame): void {
  if (view.selected?.kind !== 'op') return;
  const op = view.selected.id;
  const row = scene.rows.find(({ lane }) => lane === run.laneOf(op));
  if (row === undefined || run.end(op) < view.from || run.op.start[op]! > view.to) return;
  const x0 = Math.max(LEFT_MARGIN, scene.x(run.op.start[op]!));
  const width = Math.max(3, Math.min(scene.width - RIGHT_MARGIN, scene.x(run.end(op))) - x0);
  const bar = barOf(row);
  pen.strokeStyle = ink.pick;
  pen.lineWidth = 2;
  pen.strokeRect(x0 - 3, bar.y - 3, width + 5, bar.height + 6);
}

/** Draws the cursor: the moment for which node states are shown. */
export function drawCursor({ pen, view, scene, ink }: Frame): void {
  const { x, width, height, top } = scene;
  const at = x(view.cursor.time);
  if (at < LEFT_MARGIN || at > width - RIGHT_MARGIN) return;
  line(pen, at, 18, at, height, ink.pick, 1.5);
  pen.fillStyle = ink.pick;
  pen.beginPath();
  pen.moveTo(at - 5, 16);
  pen.lineTo(at + 5, 16);
  pen.lineTo(at, top - 18);
  pen.fill();
}

/** Marks the moment at which two runs diverge. */
export function drawDivergence({ pen, scene, ink }: Frame, time: number): void {
  const { x, width, height } = scene;
  const at = x(time);
  if (at < LEFT_MARGIN || at > width - RIGHT_MARGIN) return;
  pen.setLineDash([2, 3]);
  line(pen, at, 18, at, height, ink.ink, 1.5);
  pen.setLineDash([]);
  const text = 'first difference';
  const room = widthOf(pen, text, 11, 600) + 12;
  const left = Math.min(at + 3, width - RIGHT_MARGIN - room);
  pill(pen, left, 2, room, 16, ink.ink);
  write(pen, text, left + 6, 10.5, ink.paper, 11, 'left', 600);
}
