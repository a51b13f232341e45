import type { Fault } from '../format/header.ts';
import { faultName } from '../format/names.ts';
import { digits, unitName } from '../run/clock.ts';
import type { Frame } from './frame.ts';
import { line, pill, truncateToWidth, widthOf, write } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN, ticks } from './scene.ts';

/** A group of overlapping faults. They are drawn as one band, because a darker overlap would suggest a worse fault. */
interface Band {
  readonly faults: readonly Fault[];
  readonly begin: number;
  readonly end: number;
}

export function bandsOf(faults: readonly Fault[]): Band[] {
  const bands: { faults: Fault[]; begin: number; end: number }[] = [];
  for (const fault of faults) {
    const last = bands.at(-1);
    if (last === undefined || fault.begin > last.end) {
      bands.push({ faults: [fault], begin: fault.begin, end: fault.end });
    } else {
      last.faults.push(fault);
      last.end = Math.max(last.end, fault.end);
    }
  }
  return bands;
}

/** Draws the time axis and the fault bands: link faults behind all lanes, and node faults behind their node. */
export function drawBackdrop(frame: Frame): void {
  const { pen, run, view, scene, ink } = frame;
  drawAxis(frame);
  const right = scene.width - RIGHT_MARGIN;
  const { top, height, x } = scene;
  const xRangeOf = ({ begin, end }: Band) =>
    [Math.max(LEFT_MARGIN, x(begin)), Math.min(right, Math.max(x(end), x(begin) + 2))] as const;
  const visibleFaults = run.header.faults.filter(({ begin, end }) => end >= view.from && begin <= view.to);
  pen.fillStyle = ink['fault-soft'];
  for (const band of bandsOf(visibleFaults.filter(({ nodes }) => nodes.length === 0))) {
    const [from, to] = xRangeOf(band);
    pen.fillRect(from, top, to - from, height - top);
  }
  for (const row of scene.rows) {
    if (row.node < 0) continue;
    for (const band of bandsOf(visibleFaults.filter(({ nodes }) => nodes.includes(row.node)))) {
      const [from, to] = xRangeOf(band);
      pen.fillRect(from, row.y + 1, to - from, row.height - 2);
    }
  }
  const selectedFault = view.selected?.kind === 'fault' ? run.header.faults[view.selected.id] : undefined;
  const bands = bandsOf(visibleFaults);
  bands.forEach((band, i) => {
    const next = bands[i + 1];
    const labelLimit = next === undefined ? right : xRangeOf(next)[0] - 6;
    drawBandLabel(
      frame,
      band,
      xRangeOf(band),
      labelLimit,
      selectedFault !== undefined && band.faults.includes(selectedFault),
    );
  });
}

function drawAxis({ pen, view, scene, ink }: Frame): void {
  const { x, width, height } = scene;
  const right = width - RIGHT_MARGIN;
  const { times, step } = ticks(view.from, view.to, right - LEFT_MARGIN);
  for (const time of times) {
    const at = x(time);
    line(pen, at, 20, at, height, ink.line);
    if (at <= LEFT_MARGIN + 14 || at >= right - 16) continue;
    const unit = time === times.at(-1) ? unitName() : '';
    write(pen, `${digits(time, step)}${unit}`, at, 10, ink.soft, 11, 'center');
  }
}

function drawBandLabel(
  { pen, scene: { top }, ink }: Frame,
  { faults }: Band,
  [from, to]: readonly [number, number],
  labelLimit: number,
  isSelected: boolean,
): void {
  pill(pen, from, top - 18, to - from, 16, isSelected ? ink.fault : ink['fault-soft'], undefined, 2);
  pen.fillStyle = ink['fault-line'];
  pen.fillRect(from, top - 3, to - from, 2);
  const kinds = [...new Set(faults.map(({ kind }) => kind))];
  const brief = kinds.map(faultName).join(', ');
  const full = kinds
    .map((kind) => {
      const faultsOfKind = faults.filter((fault) => fault.kind === kind);
      const what =
        faultsOfKind.length <= 3
          ? faultsOfKind.map(({ text }) => text).join(', ')
          : `${faultsOfKind.length} times`;
      return `${faultName(kind)}  ${what}`;
    })
    .join('; ');
  const room = to - from - 10;
  const hasRoom = room > 120 || widthOf(pen, full) <= room;
  const label = hasRoom ? truncateToWidth(pen, full, room) : widthOf(pen, brief) <= room ? brief : '';
  if (label !== '')
    write(pen, label, from + 5, top - 10.5, isSelected ? ink.paper : ink.fault, 11, 'left', 500);
  // A band that is too narrow gets its label beside it.
  else if (widthOf(pen, brief) < labelLimit - to - 5)
    write(pen, brief, to + 5, top - 10.5, ink.fault, 11, 'left', 500);
}
