import type { Verdict } from '../../../checkers/checker.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import type { Fault } from '../../core/faults/fault.ts';
import type { Observation, World } from '../../core/world/world.ts';
import type { UnjudgedRun } from '../judging/judge.ts';

/** Watches a run, and contributes to its result. The methods are listed in the order in which a run first calls them. */
export interface Monitor {
  /** Receives the function that adds an event to the history. */
  onAttach?(report: (observation: Observation) => void): void;
  /** Receives each observation of the world at once, including the servers' output. */
  onObservation?(observation: Observation): void;
  /** Called when the nodes have started. */
  onReady?(): void;
  /** Receives each event of the history. It may return `stop` to end the run. */
  // biome-ignore lint/suspicious/noConfusingVoidType: most monitors return nothing
  onEvent?(event: Op): void | 'stop';
  /** Surrounds the injection of a fault, which it may delay or reject. Later monitors surround earlier monitors. */
  aroundFault?(fault: Fault, inject: () => Promise<unknown>): Promise<unknown>;
  /** Surrounds healing in the same way. */
  aroundHealing?(heal: () => Promise<unknown>): Promise<unknown>;
  /** Called after the final reads, unless the run was stopped. `disconnect` closes the clients' connections. */
  afterFinale?(disconnect: () => void): Promise<void>;
  verdicts?(history: History): readonly Verdict[];
  /** Further fields of the result. The `counts` and the `questions` of all monitors are merged. */
  results?(history: History): Partial<UnjudgedRun>;
}

/** Returns a world that calls the monitors at its start, its observations, its faults and its healing. */
export function monitoredWorld(world: World, monitors: readonly Monitor[]): World {
  type Action = () => Promise<unknown>;
  const surround = (
    action: Action,
    hook: (monitor: Monitor, inner: Action) => Promise<unknown> | undefined,
  ) => monitors.reduce<Action>((inner, monitor) => () => hook(monitor, inner) ?? inner(), action)();
  return {
    ...world,
    observe(listener) {
      for (const monitor of monitors) monitor.onAttach?.(listener);
      world.observe?.((observation) => {
        for (const monitor of monitors) monitor.onObservation?.(observation);
        listener(observation);
      });
    },
    async start() {
      await world.start();
      for (const monitor of monitors) monitor.onReady?.();
    },
    inject: (fault, onStrike) =>
      surround(
        () => world.inject(fault, onStrike),
        (monitor, inject) => monitor.aroundFault?.(fault, inject),
      ),
    healAll: () =>
      surround(
        () => world.healAll(),
        (monitor, heal) => monitor.aroundHealing?.(heal),
      ),
  };
}

/** Passes an event to all monitors. Returns `stop` if any of them does. */
export function notify(monitors: readonly Monitor[], event: Op): 'stop' | undefined {
  let result: 'stop' | undefined;
  for (const monitor of monitors) if (monitor.onEvent?.(event) === 'stop') result = 'stop';
  return result;
}

/** Adds the results and the verdicts of all monitors to a run. */
export function withResults(run: UnjudgedRun, monitors: readonly Monitor[]): UnjudgedRun {
  const ledger = monitors.flatMap((monitor) => monitor.verdicts?.(run.history) ?? []);
  const results = monitors.map((monitor) => monitor.results?.(run.history));
  const questions = results.flatMap((result) => result?.questions ?? []);
  return Object.assign({}, run, ...results, {
    counts: Object.assign({}, run.counts, ...results.map((result) => result?.counts)),
    questions: questions.length > 0 ? questions : undefined,
    ledger,
  });
}
