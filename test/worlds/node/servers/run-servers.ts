import type { Op } from '../../../../histories/op.ts';
import { parseNemeses } from '../../../../src/core/spec/nemesis-text.ts';
import type { Outcome } from '../../../../src/core/spec/outcome.ts';
import { resolveSpec } from '../../../../src/core/spec/resolve.ts';
import type { SpecInput } from '../../../../src/core/spec/schema.ts';
import { SECOND } from '../../../../src/core/world/nanos.ts';
import type { Seed } from '../../../../src/core/world/random.ts';
import { type RunListeners, runSpec } from '../../../../src/run/perform/run-spec.ts';
import { registryWith } from '../../../../src/run/user-files/registry-with.ts';

export interface Judged {
  readonly outcome: Outcome;
  /** What was found, by the kinds of anomalies. */
  readonly found: readonly string[];
  /** What the world noticed by itself, and the faults. */
  readonly noticed: readonly Op[];
  readonly history: readonly Op[];
}

/** Runs servers in the simulator for some seconds, under the nemeses of this text. */
export async function runServers(
  system: string,
  nemeses: string,
  input: SpecInput & { readonly seed?: Seed } = {},
  listeners: RunListeners = {},
): Promise<Judged> {
  const given = {
    ...{ world: 'sim' as const, timeLimit: 5 * SECOND, settle: SECOND, ...input },
    ...{ system, seed: input.seed ?? 1, nemeses: nemeses === '' ? [] : parseNemeses(nemeses) },
  };
  const { outcome, history } = await runSpec(
    resolveSpec(given, await registryWith({ system: system })),
    listeners,
  );
  const events = Array.from({ length: history.length }, (_, i) => history.op(i));
  return {
    outcome,
    found: outcome.verdicts.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind)),
    history: events,
    noticed: events.filter(({ process }) => process === 'nemesis'),
  };
}
