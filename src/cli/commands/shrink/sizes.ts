import { isFunctionTest, type TestSpec } from '../../../core/spec/test-spec.ts';
import { counted, grouped } from '../../../core/text/counts.ts';
import { formatDuration } from '../../../core/world/nanos.ts';
import type { ScriptedSpec } from '../../../search/shrink/scripted-spec.ts';
import type { SmallRun } from '../../../search/shrink/shrink-function-test.ts';

/** A table row: a step of the search, the size of the smallest test after it, and the runs tried so far. */
export type Row = readonly string[];

/** Returns the header row. For a function test it includes the test's parameters. */
export function headerOf(spec: TestSpec): Row {
  return isFunctionTest(spec)
    ? ['', 'faults', ...Object.keys(spec.systemParameters), 'operations', 'hosts', 'time', 'runs tried']
    : ['', 'operations', 'faults', 'nodes', 'clients', 'time', 'runs tried'];
}

/** Formats a row as a standalone progress line: `faults: operations 12 · faults 1 · ...`. */
export function rowInWords(header: Row, [step = '', ...sizes]: Row): string {
  const parts = sizes.map((size, i) => `${header[i + 1]} ${size}`);
  return `${step}: ${parts.join(' · ')}`;
}

export function functionRow(step: string, { spec, counts }: SmallRun, runs: number): Row {
  const { operations = 0, hosts = 0, nanos = 0 } = counts;
  const parameters = Object.values(spec.systemParameters).map(String);
  const sizes = [grouped(operations), String(hosts), inMilliseconds(nanos)];
  return [step, grouped(spec.script.faults.length), ...parameters, ...sizes, grouped(runs)];
}

export function scriptedRow(
  step: string,
  { script, nodes, concurrency, timeLimit, recovery, settle }: ScriptedSpec,
  runs: number,
): Row {
  return [
    step,
    grouped(script.operations.length),
    grouped(script.faults.length),
    String(nodes),
    String(concurrency),
    inMilliseconds(timeLimit + recovery + settle),
    grouped(runs),
  ];
}

/** Describes the size of a test, such as `12 operations, 1 fault`. */
export function sizeOf({ script }: TestSpec): string {
  const { operations, faults = [] } = script ?? {};
  return [
    ...(operations === undefined ? [] : [counted(operations.length, 'operation')]),
    counted(faults.length, 'fault'),
  ].join(', ');
}

function inMilliseconds(time: number): string {
  return formatDuration(Math.ceil(time / 1e6) * 1e6);
}
