// Reads from a history what the times and counters of its spec stood for.
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { type Aim, callPlaceIn, DEFAULT_TRIGGER_WAIT, isAimedAtCall } from '../../core/faults/aim.ts';
import type { Positions } from '../../core/spec/past-failure.ts';
import type { ScriptedFault } from '../../core/spec/script.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { callPattern } from '../../core/world/call-pattern.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import type { Branch } from '../../core/world/random.ts';

/** A fault or a repair in a history. */
export interface Injection {
  readonly aim: Aim;
  readonly outcome: unknown;
  readonly began: Nanos;
  readonly ended: Nanos;
}

export function injectionsIn(history: History): Injection[] {
  const injections: Injection[] = [];
  for (let i = 0; i < history.length; i++) {
    const end = history.pair[i]!;
    if (history.type[i] !== INVOKE || history.process[i] !== NEMESIS || end < 0) continue;
    const aim = (history.value(i) ?? {}) as Aim;
    injections.push({ aim, outcome: history.value(end), began: history.time[i]!, ended: history.time[end]! });
  }
  return injections;
}

export function lastBranchOf({ branch, steering }: TestSpec): Branch | undefined {
  return branch ?? steering?.branches.at(-1);
}

export function positionsIn(history: History, spec: TestSpec): Positions {
  const injections = injectionsIn(history);
  const atSites = spec.script?.faults.filter(({ site }) => site !== undefined) ?? [];
  const missedSites = atSites.filter((fault) => hasMissed(fault, injections)).map(({ site }) => site!);
  const calls = injections
    .filter(({ aim }) => isAimedAtCall(aim))
    .map(({ outcome }) => {
      const { call, after } = callPlaceIn(outcome) ?? {};
      return call === undefined
        ? null
        : { call: callPattern(call), ...(after && { after: callPattern(after) }) };
    });
  const branch = lastBranchOf(spec);
  return {
    ...(calls.length > 0 && { calls }),
    ...(missedSites.length > 0 && { missedSites }),
    ...(branch && { beforeBranch: fingerprint(history.select((i) => history.time[i]! < branch.at)) }),
  };
}

/** Whether a fault has struck at its deadline instead of its site. A function test records no waiting time, so `at` counts too. */
function hasMissed(
  { at, site, within = DEFAULT_TRIGGER_WAIT }: ScriptedFault,
  injections: readonly Injection[],
): boolean {
  return injections.every(
    ({ aim, began, ended }) => aim.site !== site || [at, began].includes(ended - within),
  );
}
