import { RESTART } from '../../histories/fault-events.ts';
import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { type Aim, describeCallPlace, FAULT_EVENTS } from '../core/faults/aim.ts';
import { LATE_LOSS } from '../core/faults/storage/disk-event.ts';
import { SECOND } from '../core/world/nanos.ts';
import { describeAction, parseSite } from '../core/world/sites.ts';
import { faultInWords } from './fault-phrase.ts';
import { callPlaceAt, describeFault } from './fault-table.ts';
import { cutTable } from './layout.ts';
import { rowOf } from './proof-row.ts';
import { completionText, invocationText } from './proof-table.ts';
import type { Style } from './style.ts';

/** The `f` of the history event for a test's exception. */
const FAILED = 'test/failed';

/** A run that needs more lines than this gets no timeline at all. */
const MAX_LINES = 30;

/** Formats a short run as a timeline, with one line (time, node, event) per operation or fault. Returns '' for a longer run. */
export function timelineText(history: History, { paint, width }: Style, indent = ''): string {
  const lines: [time: string, where: string, what: string][] = [];
  for (let i = 0; i < history.length; i++) {
    const line = lineOf(history, i);
    if (line !== null) lines.push([(history.time[i]! / SECOND).toFixed(3), ...line]);
  }
  if (lines.length === 0 || lines.length > MAX_LINES) return '';
  return `${indent}${paint.dim('what happened (s)')}\n${cutTable(lines, width, indent)}`;
}

/** Describes event `i` as a node and a description. Returns null for a completion, since the line of its invocation covers it. */
function lineOf(history: History, i: number): [where: string, what: string] | null {
  const isNemesis = history.process[i] === NEMESIS;
  if (history.type[i] !== INVOKE) {
    // Skip the test's failure and the data lost in a power loss, which the report explains elsewhere.
    if (!isNemesis || history.pair[i]! >= 0 || [FAILED, LATE_LOSS].includes(history.fName(i))) return null;
    if (history.fName(i) === RESTART) return [history.node(i) ?? '', 'is started again'];
    return [history.node(i) ?? '', `${history.fName(i)}: ${history.error(i) ?? ''}`];
  }
  if (isNemesis) {
    const { site, ...fault } = (history.value(i) ?? {}) as Aim;
    const { on, only } = fault;
    const place = callPlaceAt(history, i);
    if (place !== undefined && only !== undefined)
      return ['', describeFault({ kind: history.fName(i), value: fault, place })];
    const [where, what] = faultInWords(history.fName(i), site === undefined ? history.value(i) : fault);
    if (site !== undefined) return [where, `${what} at ${describeAction(parseSite(site))}`];
    if (place !== undefined) return [where, `${what} ${describeCallPlace(place)}`];
    return [where, on === undefined ? what : `${what} (aimed ${FAULT_EVENTS[on]})`];
  }
  const row = rowOf(history, i);
  return [row.node ?? '', `${invocationText(row)}: ${completionText(row)}`];
}
