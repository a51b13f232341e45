import { parseNemeses } from '../../src/core/spec/nemesis-text.ts';
import type { Outcome } from '../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../src/core/spec/schema.ts';
import { runSpec } from '../../src/run/perform/run-spec.ts';
import { registry } from '../../src/run/registry.ts';

export interface Run extends Omit<SpecInput, 'system' | 'bugs' | 'nemeses'> {
  readonly system: string;
  readonly bug?: string;
  /** As on the command line; those of the bug, or a swarm, unless given. */
  readonly nemeses?: string;
  readonly seed: number;
}

/** Runs a system of the catalogue, right or with a bug, and judges what happened. */
export async function run({ bug, nemeses, ...rest }: Run): Promise<Outcome> {
  const bugs = bug === undefined ? [] : [bug];
  const faults = nemeses === undefined ? {} : { nemeses: parseNemeses(nemeses) };
  const { outcome } = await runSpec(resolveSpec({ ...rest, bugs, ...faults }, registry));
  return outcome;
}

/** The kinds of anomaly that were found, and why a pass means little. */
export function findings({ verdicts }: Outcome): { anomalies: string[]; vacuous: string[] } {
  const anomalies = verdicts.flatMap((verdict) => verdict.anomalies.map(({ kind }) => kind));
  return { anomalies: [...new Set(anomalies)], vacuous: verdicts.flatMap(({ vacuous }) => [...vacuous]) };
}
