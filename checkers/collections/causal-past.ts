import type { Action } from './actions.ts';
import { antiDependenciesOf, type Dependency } from './dependencies.ts';

/**
 * Finds each session's first read that lacks an addition in its causal past. Each result is a cycle: the causal path from the
 * addition to the read, and the anti-dependency. `causes` has the direct causes of each action, and must be acyclic.
 */
export function missedCauses(
  actions: readonly Action[],
  causes: readonly (readonly Dependency[])[],
  sessions: number,
): Dependency[][] {
  const clocks = clocksOf(actions, causes, sessions);
  const precedes = (a: Action, b: Action) =>
    a.id <= (a.session === b.session ? b.id : clocks[b.id]![a.session]!);
  const cycles = new Map<number, Dependency[]>();
  for (const action of actions) {
    if (cycles.has(action.session)) continue;
    const miss = antiDependenciesOf(action).find(({ to }) => precedes(to, action));
    if (miss === undefined) continue;
    const path = [miss];
    // Process order is the first cause of each action, so the path switches sessions as rarely as it can.
    for (let at = action; at !== miss.to; at = path.at(-1)!.from)
      path.push(causes[at.id]!.find(({ from }) => precedes(miss.to, from))!);
    cycles.set(action.session, path.reverse());
  }
  return [...cycles.values()];
}

/** For each action, the latest action of every other session in its causal past, or -1. Actions that see nothing new share a clock. */
function clocksOf(
  actions: readonly Action[],
  causes: readonly (readonly Dependency[])[],
  sessions: number,
): Int32Array[] {
  const clocks = new Array<Int32Array>(actions.length);
  const empty = new Int32Array(sessions).fill(-1);
  const stack = actions.toReversed();
  for (let action = stack.pop(); action !== undefined; action = stack.pop()) {
    if (clocks[action.id] !== undefined) continue;
    const waiting = causes[action.id]!.find(({ from }) => clocks[from.id] === undefined);
    if (waiting !== undefined) {
      stack.push(action, waiting.from);
      continue;
    }
    const inherited = action.previous ? clocks[action.previous.id]! : empty;
    let clock = inherited;
    for (const { from, kind } of causes[action.id]!) {
      if (kind === 'process' || clock[from.session]! >= from.id) continue;
      if (clock === inherited) clock = clock.slice();
      const other = clocks[from.id]!;
      for (let s = 0; s < sessions; s++) clock[s] = Math.max(clock[s]!, other[s]!);
      clock[from.session] = from.id;
    }
    clocks[action.id] = clock;
  }
  return clocks;
}
