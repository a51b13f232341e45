import { displayedValue } from '../../../checkers/history/describe.ts';
import type { History } from '../../../histories/history.ts';
import { FAIL, INVOKE, NEMESIS, OK } from '../../../histories/op.ts';
import type { Process } from '../browser/format/header.ts';
import { emptyTable, OUTCOMES, type TableBuilder } from '../browser/format/tables.ts';
import { lanesOf } from './lanes.ts';
import { Names } from './names.ts';
import type { Texts } from './texts.ts';

/** The clients' operations of a history. */
export interface Operations {
  readonly table: TableBuilder<'op'>;
  /** The operation that each event belongs to; -1 for events of the nemesis. */
  readonly ofEvent: Int32Array;
  readonly functions: readonly string[];
  readonly keys: readonly string[];
  readonly processes: readonly Process[];
  /** Maps a process number of the history to its index in `processes`, or to -1. */
  processOf(number: number): number;
}

/** Builds the table of operations. `atHome` means that processes run on the nodes that their events name, as in function tests. */
export function operationsOf(history: History, nodes: Names, texts: Texts, atHome: boolean): Operations {
  const table = emptyTable('op');
  const ofEvent = new Int32Array(history.length).fill(-1);
  const functions = new Names();
  const keys = new Names();
  const processes = new Names<number>();
  const lifetimes: { begin: number; end: number; home: number }[] = [];
  for (let i = 0; i < history.length; i++) {
    const number = history.process[i]!;
    const pair = history.pair[i]!;
    const isInvocation = history.type[i] === INVOKE;
    // A completion without a recorded invocation counts as an operation of its own.
    if (number === NEMESIS || (!isInvocation && pair >= 0)) continue;
    const completion = isInvocation ? pair : i;
    const begin = history.time[i]!;
    const end = completion < 0 ? Number.POSITIVE_INFINITY : history.time[completion]!;
    ofEvent[i] = table.start.length;
    if (completion >= 0) ofEvent[completion] = table.start.length;
    const process = processes.number(number);
    const node = history.node(completion < 0 ? i : completion) ?? history.node(i);
    const home = atHome && node !== undefined ? nodes.number(node) : -1;
    lifetimes[process] ??= { begin, end, home };
    lifetimes[process].end = end;
    const key = history.key(i);
    const asked = isInvocation ? history.value(i) : undefined;
    for (const name of transactionKeys(asked)) keys.number(name);
    table.start.push(begin);
    table.took.push(completion < 0 ? 0 : end - begin + 1);
    table.process.push(process);
    table.node.push(node === undefined ? 0 : nodes.number(node) + 1);
    table.f.push(functions.number(history.fName(i)));
    table.key.push(key === undefined ? 0 : keys.number(String(key)) + 1);
    table.outcome.push(completion < 0 ? OUTCOMES.indexOf('info') : outcomeOf(history.type[completion]!));
    table.asked.push(texts.json(asked));
    table.answered.push(completion < 0 ? 0 : texts.json(displayedValue(history.value(completion))));
    table.error.push(completion < 0 ? 0 : texts.number(history.error(completion) ?? ''));
  }
  const lanes = lanesOf(lifetimes, processes.all);
  return {
    table,
    ofEvent,
    functions: functions.all,
    keys: keys.all,
    processes: processes.all.map((name, i) => ({
      name: String(name),
      lane: lanes[i]!,
      home: lifetimes[i]!.home,
    })),
    processOf: (number) => processes.find(number),
  };
}

function outcomeOf(type: number): number {
  return OUTCOMES.indexOf(type === OK ? 'ok' : type === FAIL ? 'fail' : 'info');
}

/** The keys that a transaction accesses: x and y in `[["append", "x", 1], ["r", "y", null]]`. */
function transactionKeys(value: unknown): string[] {
  if (!Array.isArray(value) || !value.every((part) => Array.isArray(part) && part.length === 3)) return [];
  return value.map(([, name]) => String(name));
}
