import type { Nemesis } from '../nemeses/nemesis.ts';
import { nemeses } from '../nemeses/registry.ts';
import { readNemesisParameters } from '../src/core/spec/nemesis-parameters.ts';
import { formatDefault } from '../src/core/world/parameters.ts';
import { formatModel } from '../src/core/world/system-model.ts';
import { tableOf } from './table-places.ts';

const code = (text: string): string => `\`${text}\``;

/** The generated tables of docs/workloads-and-nemeses.md: the list of nemeses, and the parameters of each. */
export function nemesisTables(): Map<string, string> {
  const all = Object.entries(nemeses);
  const heads = ['nemesis', 'what it does', 'needs, with its defaults (network / nodes / timing)', 'faults'];
  return new Map([
    ['nemeses', tableOf([heads, ...all.map(([name, nemesis]) => summaryOf(name, nemesis))])],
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
  const rows = Object.entries(parameters).map(([key, parameter]) => [
    code(key),
    code(formatDefault(parameter)),
    parameter.about,
  ]);
  return tableOf([['parameter', 'default', 'meaning'], ...rows]);
}
