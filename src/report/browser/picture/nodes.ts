// Draws the node rows of the HTML report's timeline. In a `Frame`, `pen` is the canvas context, `ink` the colour
// palette, `scene` the layout and `view` the visible time range. The run's tables (`step`, `log`) have one array per
// column. A step is an event that a node handled. References in the tables, such as `node` and `ref`, are an index
// plus 1.

import { isErrorLevel, LEVEL, STEP } from '../format/tables.ts';
import { eventAt, SOURCE } from '../run/cursor.ts';
import { logLabel } from '../run/log-label.ts';
import { binarySearch } from '../run/search.ts';
import type { Frame } from './frame.ts';
import { cross, hatch, line, pill, truncateToWidth, widthOf, write, writeAbove } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN } from './scene.ts';

/** The side of the square that marks a disk sync, in px. */
export const SYNC_SIZE = 4;

/** Draws each node as a line: thick while it is leader, hatched while it is down, with ticks for its log entries. */
export function drawNodes(frame: Frame): void {
  const { pen, scene, ink } = frame;
  // Rows that belong to no node have a negative `node`.
  for (const { node, y, height } of scene.rows)
    if (node >= 0)
      line(pen, LEFT_MARGIN, y + height / 2, scene.width - RIGHT_MARGIN, y + height / 2, ink.faint);
  drawLeaderPeriods(frame);
  drawDowntimes(frame);
  drawSyncs(frame);
  drawLogs(frame);
}

/** Draws a labelled bar for each period in which a node was leader (a reign). */
function drawLeaderPeriods({ pen, run, view, scene, ink }: Frame): void {
  for (const { node, name, begin, end } of run.reigns) {
    const row = scene.rowOf(node);
    if (row === undefined || end < view.from || begin > view.to) continue;
    const [left, right] = [
      Math.max(LEFT_MARGIN, scene.x(begin)),
      Math.min(scene.width - RIGHT_MARGIN, scene.x(end)),
    ];
    const size = Math.min(16, row.height - 3);
    pill(pen, left, row.y + (row.height - size) / 2, Math.max(2, right - left), size, ink.lead, undefined, 2);
    if (size <= 10) continue;
    const label = truncateToWidth(pen, name, right - left - 12);
    write(pen, label, left + 6, row.y + row.height / 2 + 0.5, ink.ink, Math.min(11, size - 2), 'left', 500);
  }
}

function drawDowntimes({ pen, run, view, scene, ink }: Frame): void {
  for (const { node, begin, end, why: reason } of run.header.downs) {
    const row = scene.rowOf(node);
    if (row === undefined || end < view.from || begin > view.to) continue;
    const [left, right] = [
      Math.max(LEFT_MARGIN, scene.x(begin)),
      Math.min(scene.width - RIGHT_MARGIN, scene.x(end)),
    ];
    hatch(pen, left, row.y + 3, Math.max(2, right - left), row.height - 6, ink);
    const label = row.height > 15 ? truncateToWidth(pen, reason, right - left - 20) : '';
    if (label === '') continue;
    const middle = row.y + row.height / 2;
    pill(pen, left + 8, middle - 8, widthOf(pen, label, 11, 600) + 10, 16, ink.paper);
    write(pen, label, left + 13, middle + 0.5, ink.ink, 11, 'left', 600);
  }
}

/** Draws a square above a node's line for each completed sync, skipping squares that would overlap. */
function drawSyncs({ pen, run: { step }, view, scene, ink }: Frame): void {
  const nextFreeXByNode = new Map<number, number>();
  pen.fillStyle = ink.ok;
  const begin = binarySearch(step.time.length, (i) => step.time[i]! >= view.from);
  for (let i = begin; i < step.time.length && step.time[i]! <= view.to; i++) {
    if (step.kind[i] !== STEP.synced) continue;
    const node = step.node[i]! - 1;
    const x = scene.x(step.time[i]!);
    const row = x < (nextFreeXByNode.get(node) ?? 0) ? undefined : scene.rowOf(node);
    if (row === undefined) continue;
    nextFreeXByNode.set(node, x + SYNC_SIZE + 1);
    const y = row.y + row.height / 2 - Math.min(9, row.height / 3) - SYNC_SIZE;
    pen.fillRect(x - SYNC_SIZE / 2, y, SYNC_SIZE, SYNC_SIZE);
  }
}

/** Draws a tick for each log entry, at most one per pixel. Crashes are always drawn. */
function drawLogs({ pen, run: { log }, view, scene, ink }: Frame): void {
  const nextFreeXByNode = new Map<number, number>();
  const begin = binarySearch(log.time.length, (i) => log.time[i]! >= view.from);
  for (let i = begin; i < log.time.length && log.time[i]! <= view.to; i++) {
    const node = log.node[i]! - 1;
    const isCrash = log.level[i] === LEVEL.crash;
    const x = scene.x(log.time[i]!);
    if (!isCrash && x < (nextFreeXByNode.get(node) ?? Number.NEGATIVE_INFINITY)) continue;
    const row = scene.rowOf(node);
    if (row === undefined) continue;
    const middle = row.y + row.height / 2;
    if (isCrash) {
      const size = Math.min(7, row.height / 3);
      pill(pen, x - size, middle - size, 2 * size, 2 * size, ink.ink, ink.paper);
      cross(pen, x, middle, size * 0.45, ink.paper, 1.6);
    } else {
      nextFreeXByNode.set(node, x + 1);
      // `ink.proof` is the colour of violations and errors.
      pen.fillStyle = isErrorLevel(log.level[i]!) ? ink.proof : ink.soft;
      pen.fillRect(x - 1, middle + Math.min(8, row.height / 3), 2, 5);
    }
  }
}

/** The minimum height of a row that shows text, in px. */
const MIN_HEIGHT_FOR_TEXT = 44;
/** With more steps than this in view, the view is crowded and fewer labels are drawn. */
const MAX_STEPS = 400;
/** Steps closer together than this share one label, px. */
const MERGE_DISTANCE = 4;
/** The distance between labels when more than `MAX_STEPS` steps are in view, px. */
const CROWDED_SPACING = 240;
/** Labels hide the arrows of messages, so a row that needs more labels shows only the ticks of its log entries. */
const MAX_LABELS_OVER_MESSAGES = 2;
/** The maximum width of a label in a run with messages, px. */
const MAX_WIDTH_OVER_MESSAGES = 240;

/**
 * Draws the text of the nodes' log entries, and of their disk calls if the run has no network messages. When several steps
 * share a label, the label shows the last error among them, or else the last step.
 */
export function drawStepLabels({ pen, run, view, scene, ink }: Frame): void {
  const { step, log } = run;
  const begin = binarySearch(step.time.length, (i) => step.time[i]! >= view.from);
  const end = binarySearch(step.time.length, (i) => step.time[i]! > view.to);
  const isCrowded = end - begin > MAX_STEPS;
  const isLog = (i: number) => step.kind[i] === STEP.log;
  const isError = (i: number) => isLog(i) && isErrorLevel(log.level[step.ref[i]! - 1]!);
  const isDisk = (i: number) => step.kind[i] === STEP.disk || step.kind[i] === STEP.synced;
  const hasMessages = run.message.sent.length > 0;
  const showsDisk = !isCrowded && !hasMessages;
  for (const row of scene.rows) {
    if (row.node < 0 || row.height < MIN_HEIGHT_FOR_TEXT) continue;
    const labels: { x: number; step: number }[] = [];
    for (let i = begin; i < end; i++) {
      if (step.node[i]! - 1 !== row.node || !(isLog(i) || (showsDisk && isDisk(i)))) continue;
      const x = scene.x(step.time[i]!);
      const lastLabel = labels.at(-1);
      if (lastLabel === undefined || x - lastLabel.x > (isCrowded ? CROWDED_SPACING : MERGE_DISTANCE))
        labels.push({ x, step: i });
      else if (x - lastLabel.x <= MERGE_DISTANCE && (isError(i) || !isError(lastLabel.step)))
        lastLabel.step = i;
    }
    if (hasMessages && (isCrowded || labels.length > MAX_LABELS_OVER_MESSAGES)) continue;
    const y = row.y + row.height / 2 + 15;
    labels.forEach(({ x, step: i }, labelIndex) => {
      const colour = isError(i) ? ink.proof : ink.soft;
      pen.fillStyle = colour;
      pen.fillRect(x - 1, y - 7, 1.5, 12);
      const room = (labels[labelIndex + 1]?.x ?? scene.width - RIGHT_MARGIN) - x - 10;
      const maxWidth = hasMessages ? Math.min(room, MAX_WIDTH_OVER_MESSAGES) : room;
      const { what: description } = eventAt(run, { time: 0, source: SOURCE.step, index: i })!;
      const text = description.startsWith('log: ')
        ? `log: ${logLabel(description.slice('log: '.length))}`
        : description;
      writeAbove(pen, ink.paper, truncateToWidth(pen, text, maxWidth), x + 4, y, colour);
    });
  }
}
