import type { History } from '../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../histories/op.ts';
import { type Aim, describeCallPlace, FAULT_EVENTS } from '../core/faults/aim.ts';
import type { Fault, UnsyncedFate } from '../core/faults/fault.ts';
import { LATE_LOSS } from '../core/faults/storage/disk-event.ts';
import { counted } from '../core/text/counts.ts';
import { MILLISECOND, SECOND } from '../core/world/nanos.ts';
import { describeAction, parseSite } from '../core/world/sites.ts';
import { callPlaceAt, describeFault } from './fault-table.ts';
import { cutTable } from './layout.ts';
import { rowOf } from './proof-row.ts';
import { completionText, invocationText } from './proof-table.ts';
import type { Style } from './style.ts';

/** The `f` values of the history events for the repair of all faults, and for a test's exception. */
const HEAL = 'heal';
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

const LOSS_DESCRIPTIONS: Readonly<Record<UnsyncedFate, string>> = {
  lost: 'unsynced writes are lost',
  prefix: 'the latest unsynced writes are lost',
  torn: 'the latest unsynced writes are lost, and one is torn',
  subset: 'some unsynced writes are lost',
};

function afterCalls({ afterCalls: calls }: { readonly afterCalls?: number }): string {
  return calls === undefined ? '' : ` after ${counted(calls, 'more system call')} for files`;
}

function faultInWords(f: string, value: unknown): [where: string, what: string] {
  if (f === HEAL) return ['', 'all faults end'];
  const fault = { kind: f, ...(value as object) } as Fault;
  switch (fault.kind) {
    case 'process/kill':
      return [fault.node, `is killed${afterCalls(fault)}`];
    case 'process/start':
      return [fault.node, 'is started again'];
    case 'process/pause':
      return [fault.node, 'is paused'];
    case 'process/resume':
      return [fault.node, 'is resumed'];
    case 'disk/lose-unsynced':
      return [fault.node, `loses power${afterCalls(fault)}: ${LOSS_DESCRIPTIONS[fault.fate]}`];
    case 'disk/enospc':
      return [fault.node, 'has a full disk'];
    case 'disk/eio':
      return [
        fault.node,
        `has a disk that fails ${Math.round(100 * fault.probability)} % of ${fault.share === undefined ? 'writes and syncs' : 'the syncs of some files'}`,
      ];
    case 'disk/slow':
      return [fault.node, `has a slow disk: ${fault.fsync / MILLISECOND} ms extra per sync`];
    case 'maintenance/run':
      return [fault.node, `begins maintenance: ${fault.operation}`];
    case 'maintenance/restart':
      return [fault.node, 'is restarted gracefully'];
    case 'maintenance/upgrade':
      return [fault.node, `is upgraded to ${fault.version || "this machine's version"}`];
    case 'network/cut':
      return ['', `the network is cut: ${describeFault({ kind: f, value })}`];
    case 'network/reset':
      return ['', `connections break: ${describeFault({ kind: f, value })}`];
    case 'network/heal':
      return [
        '',
        fault.grudge === undefined
          ? 'all partitions end'
          : `a partition ends: ${describeFault({ kind: 'network/cut', value })}`,
      ];
    default:
      return ['node' in fault ? fault.node : '', `${f} ${describeFault({ kind: f, value })}`];
  }
}
