import type { Finding } from '../format/header.ts';
import { faultName } from '../format/names.ts';
import { moment } from '../run/clock.ts';
import { completionLabel, invocationLabel } from '../run/operation-labels.ts';
import type { Run } from '../run/run.ts';
import { binarySearch } from '../run/search.ts';
import type { View } from '../view/view.ts';

/** Maximum number of operations or faults to describe, since a listener cannot skim. */
const MAX_ITEMS = 8;

/** Describes the visible part of the timeline in text, for screen readers. */
export function describeTimeline(
  run: Run,
  view: Pick<View, 'from' | 'to'>,
  proof: Finding | undefined,
): string {
  const { from, to } = view;
  const { start } = run.op;
  const invocations =
    binarySearch(start.length, (op) => start[op]! > to) -
    binarySearch(start.length, (op) => start[op]! >= from);
  const isVisible = ({ begin, end }: { readonly begin: number; readonly end: number }) =>
    begin <= to && end >= from;
  const sentences = [
    `From ${moment(Math.max(0, from))} to ${moment(Math.min(to, run.header.end))}: ${invocations} client operations begin.`,
  ];
  const ops = proof?.ops.filter((op) => isVisible({ begin: start[op]!, end: run.end(op) })) ?? [];
  for (const op of ops.slice(0, MAX_ITEMS)) {
    const node = run.nodeOf(op);
    const who = `${run.clientOf(op)}${node === '' ? '' : ` at ${node}`}`;
    sentences.push(
      `${proof!.ops.indexOf(op) + 1}: ${who}, ${invocationLabel(run, op, proof!.keys)}, ${completionLabel(run, op)}, from ${moment(start[op]!)} to ${moment(run.end(op))}.`,
    );
  }
  for (const { op, node, text, time } of proof?.logged ?? [])
    if (time !== null && time >= from && time <= to)
      sentences.push(
        `${proof!.ops.indexOf(op) + 1}: ${run.header.nodes[node]}, ${text}, at ${moment(time)}.`,
      );
  for (const { kind, text } of run.header.faults.filter(isVisible).slice(0, MAX_ITEMS))
    sentences.push(`Fault: ${faultName(kind)} ${text}.`);
  for (const { node, name } of run.reigns.filter(isVisible).slice(-MAX_ITEMS))
    sentences.push(`${run.header.nodes[node]}: ${name}.`);
  for (const { node, why } of run.header.downs.filter(isVisible).slice(0, MAX_ITEMS))
    sentences.push(`${run.header.nodes[node]} is ${why}.`);
  return sentences.join(' ');
}
