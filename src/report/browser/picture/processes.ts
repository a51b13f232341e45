// Names the processes in a lane. A process that ends with an unknown outcome is replaced by a new process in the same lane.

import { NO_FILTER } from '../run/filter.ts';
import { binarySearch, firstAfter } from '../run/search.ts';
import { barOf } from './clients.ts';
import type { Frame } from './frame.ts';
import { pill, widthOf, write } from './pen.ts';
import { LEFT_MARGIN } from './scene.ts';

/** The minimum height of a lane that shows where its process changes, in px. */
const MIN_HEIGHT = 11;

/** Names a lane after the process of its selected operation, of its counterexample, or else of its first operation in view. */
export function laneLabel({ run, view, proof }: Frame, lane: number): string {
  const { all } = run.lanes(view.filter)[lane]!;
  const isVisible = (op: number) =>
    run.laneOf(op) === lane && run.end(op) >= view.from && run.op.start[op]! <= view.to;
  const selected = view.selected?.kind === 'op' ? [view.selected.id] : [];
  const notable = [...selected, ...(proof?.ops ?? [])].find((op) => isVisible(op) && all.includes(op));
  const op = notable ?? all[binarySearch(all.length, (i) => run.end(all[i]!) >= view.from)] ?? all.at(-1);
  return op === undefined ? run.laneNames[lane]! : run.clientOf(op);
}

/** Draws the number of each process that takes over a lane, just before its first operation. */
export function drawProcessChanges({ pen, run, view, scene, ink }: Frame): void {
  const { start, process } = run.op;
  for (const row of scene.rows) {
    if (row.lane < 0 || row.height < MIN_HEIGHT) continue;
    const { all } = run.lanes(NO_FILTER)[row.lane]!;
    const bar = barOf(row);
    const height = Math.min(13, row.height - 1);
    const middle = bar.y + bar.height / 2;
    let freeX = LEFT_MARGIN;
    let i = Math.max(0, binarySearch(all.length, (j) => start[all[j]!]! >= view.from) - 1);
    while (i < all.length) {
      const previous = process[all[i]!];
      i = firstAfter(i, all.length, (j) => process[all[j]!] !== previous);
      const op = all[i];
      if (op === undefined || start[op]! > view.to) break;
      const { name, home } = run.header.processes[process[op]!]!;
      const x = scene.x(start[op]!);
      if (home >= 0 || x < freeX) continue;
      const text = `${name} ›`;
      const width = widthOf(pen, text, 10, 600) + 6;
      const left = Math.max(freeX, x - width);
      pill(pen, left, middle - height / 2, width, height, ink.lead);
      write(pen, text, left + 3, middle + 0.5, ink.ink, 10, 'left', 600);
      freeX = left + width * 2;
    }
  }
}
