import type { Frame } from './frame.ts';
import { SYNC_SIZE } from './nodes.ts';
import { arrowHead, cross, line, widthOf, write } from './pen.ts';
import { LEFT_MARGIN, LEGEND, RIGHT_MARGIN } from './scene.ts';

type Mark = readonly [name: string, draw: (x: number) => void];

/** Draws the legend below the lanes, followed by the hint if there is room for it. */
export function drawLegend({ pen, run, scene, ink }: Frame, hint: string): void {
  const y = scene.height - LEGEND / 2 + 1;
  pen.fillStyle = ink.paper;
  pen.fillRect(0, scene.height - LEGEND, scene.width, LEGEND);
  const box = (colour: string, top: number, height: number) => (x: number) => {
    pen.fillStyle = colour;
    pen.fillRect(x, top, 16, height);
  };
  const unknown = (x: number) => {
    pen.strokeStyle = ink.info;
    pen.lineWidth = 1;
    pen.setLineDash([3, 2]);
    pen.strokeRect(x + 0.5, y - 4.5, 15, 9);
    pen.setLineDash([]);
  };
  const message = (x: number) => {
    line(pen, x, y, x + 15, y, ink.wire);
    arrowHead(pen, x, y, x + 16, y, ink.wire);
  };
  const lost = (x: number) => {
    pen.setLineDash([3, 3]);
    line(pen, x, y, x + 10, y, ink['fault-line']);
    pen.setLineDash([]);
    cross(pen, x + 12, y, 3, ink['fault-line']);
  };
  const sync = (x: number) => {
    pen.fillStyle = ink.ok;
    pen.fillRect(x + 10, y - SYNC_SIZE / 2, SYNC_SIZE, SYNC_SIZE);
  };
  const log = (x: number) => {
    pen.fillStyle = ink.soft;
    pen.fillRect(x + 12, y - 2.5, 2, 5);
  };
  const marks: readonly Mark[] = [
    ['answered', box(ink['ok-soft'], y - 5, 10)],
    ['failed', box(ink.fail, y + 1, 4)],
    ['unknown', unknown],
    ...(run.message.sent.length === 0
      ? []
      : ([
          ['message', message],
          ['lost', lost],
        ] as const)),
    ...(run.hasSyncs ? ([['sync', sync]] as const) : []),
    ...(run.log.time.length > 0 ? ([['log line', log]] as const) : []),
  ];
  let x = LEFT_MARGIN;
  for (const [name, draw] of marks) {
    draw(x);
    write(pen, name, x + 22, y + 0.5, ink.soft, 11);
    x += 22 + widthOf(pen, name) + 18;
  }
  if (x + widthOf(pen, hint) < scene.width - RIGHT_MARGIN)
    write(pen, hint, scene.width - RIGHT_MARGIN, y + 0.5, ink.soft, 11, 'right');
}
