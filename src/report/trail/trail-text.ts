import { printable } from '../../../histories/text/printable.ts';
import type { DataTrail } from '../../core/world/data-trail.ts';
import { SECOND } from '../../core/world/nanos.ts';
import { cut, table, widthOf, wrap } from '../layout.ts';
import type { Style } from '../style.ts';

const LONGEST_VALUE = 40;
/** The width of a row apart from its node and text: the indent, the time and the gaps. */
const FIXED_COLUMNS = 17;

/** The heading of a trail. */
export function trailTitle({ value }: DataTrail): string {
  return `where ${cut(printable(/^-?\d+$/.test(value) ? `the value ${value}` : JSON.stringify(value)), LONGEST_VALUE)} went`;
}

/** Formats the trail of a lost value for a terminal: a line for each step, then the conclusion. */
export function trailText(trail: DataTrail, { paint, width }: Style): string {
  const room = width - FIXED_COLUMNS - Math.max(...trail.steps.map(({ node }) => widthOf(node)));
  const rows = trail.steps.map(({ time, node, text }) => [
    (time / SECOND).toFixed(3),
    printable(node),
    cut(widthOf(text) > room ? withShortPaths(text) : text, room),
  ]);
  const conclusion = wrap(printable(trail.conclusion.join(' ')), width, '  ');
  return `    ${paint.dim(`${trailTitle(trail)} (s)`)}\n${table(rows, '    ')}\n\n${paint.bold(conclusion)}`;
}

function withShortPaths(text: string): string {
  return text.replace(/(?<= )\/\S+(?=\/[^\s/]+)/g, '…');
}
