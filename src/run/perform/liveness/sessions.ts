import { CONTENTION_CODES } from '../../../../checkers/any-run/progress.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import type { Planned } from '../../../core/generator/generator.ts';
import type { Completion } from '../../../core/world/client.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { errorOf, patternOf } from './baseline.ts';
import { type Draws, MAX_DRAWS } from './draws.ts';
import { LONG_PAUSE } from './pacer.ts';
import type { Prober } from './probes.ts';
import type { RunState } from './run-state.ts';

/** A session ends after this many operations, or this many failures in a row. */
const MAX_OPERATIONS = 2_000;
const MAX_FAILURES = 5;

/** How often a session sends one kind of operation, or one kind on one key. */
export const MAX_TRIES = 4;

/** The longest pause of a generator that a session makes too. */
const MAX_PAUSE: Nanos = 5 * SECOND;

// biome-ignore lint/suspicious/noConfusingVoidType: most plans return nothing
type Decision = void | 'stop';

/** Chooses the operations of a session, and receives their results. */
export interface SessionPlan {
  isWanted(op: Planned): boolean;
  /** It may return `stop` to end the session. */
  onCompletion(op: Planned, node: NodeId, completion: Completion): Decision | Promise<Decision>;
}

/**
 * Continues the workload outside the history, with one new client at a time. The run's own generator sees the real completions, so
 * it reaches the operations that build on earlier ones, such as the release of a lock.
 */
export class Sessions {
  private readonly state: RunState;
  private readonly prober: Prober;
  /** The error patterns that a pause does not end, unlike those of a rate limit. */
  private readonly lasting = new Set<string>(CONTENTION_CODES);
  private draws: Draws | undefined;
  private turn = 0;

  constructor(state: RunState, prober: Prober) {
    this.state = state;
    this.prober = prober;
  }

  /** Runs a session of the next client thread. An operation goes to `node`, unless the generator chooses another live node. */
  async run(node: NodeId, plan: SessionPlan): Promise<void> {
    const { state, prober } = this;
    const { kinds } = state.baseline;
    const draws = (this.draws ??= state.continueWorkload());
    const thread = this.turn++ % state.test.spec.concurrency;
    // The generator must learn that the thread's former client is gone.
    const last = draws.begin(() => true, MAX_DRAWS, thread);
    if (last === undefined) return;
    draws.complete(last, { type: 'info' });
    const client = prober.newClient();
    for (let [sent, failures] = [0, 0]; sent < MAX_OPERATIONS; sent++) {
      const { time } = draws;
      let pause: Nanos | undefined;
      const op = draws.begin(
        (drawn) => {
          pause ??= draws.time - time;
          // A lock that stayed held would delay the next session.
          const isWanted = plan.isWanted(drawn) || state.holds.usesOwnLock(client.process, drawn);
          return isWanted && kinds.kindOf(drawn) !== undefined;
        },
        MAX_DRAWS,
        thread,
      );
      if (op === undefined) break;
      if (pause) await state.sleep(Math.min(pause, MAX_PAUSE));
      const target = state.liveNodes.find((live) => live === op.node) ?? node;
      const completion = await prober.perform(target, op, client);
      draws.complete(op, { ...completion, node: completion.node ?? target });
      if ((await plan.onCompletion(op, target, completion)) === 'stop' || completion.type === 'info') break;
      const isBlocked = !kinds.isServed(op.f, completion) || CONTENTION_CODES.has(completion.error!);
      failures = isBlocked ? failures + 1 : 0;
      if (failures < MAX_FAILURES) continue;
      const error = patternOf(errorOf(completion));
      if (failures > MAX_FAILURES) this.lasting.add(error);
      if (this.lasting.has(error)) break;
      await state.sleep(LONG_PAUSE);
    }
    client.close();
  }

  /** Returns an operation of `kind` that has succeeded in a session on a node, if one does. */
  async perform(node: NodeId, kind: string): Promise<Planned | undefined> {
    const { kinds } = this.state.baseline;
    const sent = new Map<string | undefined, number>();
    let success: Planned | undefined;
    await this.run(node, {
      isWanted: (op) => (sent.get(kinds.kindOf(op)) ?? 0) < MAX_TRIES,
      onCompletion(op, target, { type }) {
        sent.set(kinds.kindOf(op), (sent.get(kinds.kindOf(op)) ?? 0) + 1);
        if (type !== 'ok' || kinds.kindOf(op) !== kind || target !== node) return undefined;
        success = op;
        return 'stop';
      },
    });
    return success;
  }
}
