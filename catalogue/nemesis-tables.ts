import type { Nemesis } from '../nemeses/nemesis.ts';
import { nemeses } from '../nemeses/registry.ts';
import { PACE } from '../nemeses/shared/pace.ts';
import { readNemesisParameters } from '../src/core/spec/nemesis-parameters.ts';
import { formatDefault, type Parameters } from '../src/core/world/parameters.ts';
import { formatModel } from '../src/core/world/system-model.ts';
import { tableOf } from './table-places.ts';

const PARAMETER_HEADS = ['parameter', 'default', 'meaning'];

const code = (text: string): string => `\`${text}\``;

/** The generated tables of docs/workloads-and-nemeses.md: the list of nemeses, their common parameters, and the other parameters of each. */
export function nemesisTables(): Map<string, string> {
  const all = Object.entries(nemeses);
  const heads = ['nemesis', 'what it does', 'needs, with its defaults (network / nodes / timing)', 'faults'];
  return new Map([
    ['nemeses', tableOf([heads, ...all.map(([name, nemesis]) => summaryOf(name, nemesis))])],
    ['pace', tableOf([PARAMETER_HEADS, ...rowsOf(PACE)])],
    ...all.map(([name, nemesis]) => [`${name} parameters`, parametersOf(nemesis)] as const),
  ]);
}

function summaryOf(name: string, nemesis: Nemesis): string[] {
  const defaults = readNemesisParameters(nemesis, {});
  const faults =
    name === 'swarm' ? 'the faults of its members' : [...nemesis.uses(defaults)].map(code).join(', ');
  return [`[${code(name)}](#${name})`, nemesis.about, formatModel(nemesis.permits(defaults)), faults];
}

function parametersOf({ parameters }: Nemesis): string {
  const common = new Set(rowsOf(PACE).map(String));
  return tableOf([PARAMETER_HEADS, ...rowsOf(parameters).filter((row) => !common.has(String(row)))]);
}

function rowsOf(parameters: Parameters): string[][] {
  return Object.entries(parameters).map(([key, parameter]) => [
    code(key),
    code(formatDefault(parameter)),
    parameter.about,
  ]);
}
