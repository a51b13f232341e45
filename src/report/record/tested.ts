import { printable } from '../../../histories/text/printable.ts';
import { isFunctionTest, type TestSpec } from '../../core/spec/test-spec.ts';
import { counted } from '../../core/text/counts.ts';

/** Summarizes a run's spec in one line. */
export function testedOf(spec: TestSpec): string {
  const { system, bugs, workload, nemeses, nodes, script, steering, world } = spec;
  const seed = steering === undefined || script !== undefined ? spec.seed : `${spec.seed}, steered`;
  const where = world === 'sim' ? '' : ` in the ${world} world`;
  if (isFunctionTest(spec)) return printable(`${system}${where}: ${workload}, seed ${seed}`);
  const names = [...new Set(nemeses.map(({ name }) => name))];
  const nemesisText = names.length === 0 ? 'no nemesis' : `nemesis ${names.join(', ')}`;
  const faults = script === undefined ? nemesisText : `${counted(script.faults.length, 'scripted fault')}`;
  const subject = `${[system, ...bugs].join(' with ')}${where}`;
  return printable(`${subject}: workload ${workload}, ${faults}, ${counted(nodes, 'node')}, seed ${seed}`);
}
