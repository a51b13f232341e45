// Reads from a history what the times and counters of its spec stood for.
import { fingerprint } from '../../../histories/fingerprint.ts';
import type { History } from '../../../histories/history.ts';
import { INVOKE, NEMESIS } from '../../../histories/op.ts';
import { type Aim, callPlaceIn, isAimedAtCall } from '../../core/faults/aim.ts';
import type { Positions } from '../../core/spec/past-failure.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { callPattern } from '../../core/world/call-pattern.ts';
import type { Branch } from '../../core/world/random.ts';

/** A fault or a repair in a history. */
export interface Injection {
  readonly aim: Aim;
  readonly outcome: unknown;
}

export function injectionsIn(history: History): Injection[] {
  const injections: Injection[] = [];
  for (let i = 0; i < history.length; i++) {
    const end = history.pair[i]!;
    if (history.type[i] !== INVOKE || history.process[i] !== NEMESIS || end < 0) continue;
    const aim = (history.value(i) ?? {}) as Aim;
    injections.push({ aim, outcome: history.value(end) });
  }
  return injections;
}

export function lastBranchOf({ branch, steering }: TestSpec): Branch | undefined {
  return branch ?? steering?.branches.at(-1);
}

export function positionsIn(history: History, spec: TestSpec): Positions {
  const calls = injectionsIn(history)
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
    ...(branch && { beforeBranch: fingerprint(history.select((i) => history.time[i]! < branch.at)) }),
  };
}
