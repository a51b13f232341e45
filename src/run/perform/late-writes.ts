import { DEFAULT_BUDGET } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import { finalReadsOf, healingOf } from '../../../checkers/history/final-reads.ts';
import { byKey, type Operation, operationsOf } from '../../../checkers/history/operations.ts';
import { written } from '../../../checkers/history/overwritten.ts';
import { lossIn, shows } from '../../../checkers/replicated/invisible-writes.ts';
import { historyOf } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import type { Op } from '../../../histories/op.ts';
import { LATE_WRITE, type LateWrite } from '../../../histories/stuck-events.ts';
import { ClientThread } from '../../core/controller/client-thread.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import type { Completion, Invocation } from '../../core/world/client.ts';
import { MILLISECOND, SECOND } from '../../core/world/nanos.ts';
import type { RunState } from './liveness/run-state.ts';
import type { Monitor } from './monitor.ts';

/** The pause before each round of reads. */
const PAUSES = [100 * MILLISECOND, SECOND, 3 * SECOND];

/** Far above the processes of the run and of the recovery check, since clients may derive request IDs from it. */
const FIRST_PROCESS = 1_000_000;

const UNUSED_ELEMENT = 2_000_000_000;

/** An update that the checkers call lost. */
interface Suspect {
  readonly update: Operation;
  readonly finalReads: readonly Operation[];
  /** The update, and the updates that may have replaced it since. No final read shows any of them. */
  readonly witnesses: readonly Operation[];
}

/**
 * Tests whether lost writes are only invisible, as the last entry is at a Raft leader that commits no no-op. It sends one more write and
 * reads again. It must precede the recovery check, which overwrites the evidence.
 */
export class LateWrites implements Monitor {
  private readonly state: RunState;
  private readonly events: Op[] = [];
  private process = FIRST_PROCESS;

  constructor(state: RunState) {
    this.state = state;
  }

  onEvent(event: Op): void {
    this.events.push(event);
  }

  async afterFinale(): Promise<void> {
    const { state } = this;
    const { functions } = state.test.workloadOptions;
    if (state.isStuck || state.isDown || !functions.includes('read')) return;
    if (!functions.includes('write') && !functions.includes('add')) return;
    const history = historyOf(this.events);
    let suspects = this.suspectsIn(history);
    if (suspects.length === 0) return;
    const nudge = harmlessUpdate(history, suspects);
    for (const node of state.liveNodes) if (nudge && (await this.perform(node, nudge)).type === 'ok') break;
    const nodes = new Set(state.liveNodes);
    for (const pause of PAUSES) {
      if (suspects.length > 0) await state.sleep(pause);
      for (const node of nodes)
        for (const key of new Set(suspects.map(({ update }) => update.key))) {
          const { type, value } = await this.perform(node, { f: 'read', key, value: null });
          if (type === 'info') nodes.delete(node);
          if (type !== 'ok') break;
          const found = suspects.filter(
            ({ update, witnesses }) => update.key === key && witnesses.some((op) => shows(value, op)),
          );
          for (const suspect of found) this.report(node, suspect);
          suspects = suspects.filter((suspect) => !found.includes(suspect));
        }
    }
  }

  private suspectsIn(history: History): Suspect[] {
    const { workload, workloadOptions } = this.state.test;
    const losses = workload
      .checkers(workloadOptions)
      .map((checker) => runChecker(checker, history, { budget: DEFAULT_BUDGET }))
      .flatMap(({ valid, anomalies }) => (valid === false ? anomalies : []))
      .flatMap((anomaly) => lossIn(anomaly, history) ?? []);
    if (losses.length === 0) return [];
    const [opsByKey, healing] = [byKey(operationsOf(history)), healingOf(history)];
    return [...new Map(losses.map(({ update }) => [update.begin, update])).values()].flatMap((update) => {
      const ops = opsByKey.get(update.key)!;
      const finalReads = [...finalReadsOf(history, ops, healing).byNode.values()];
      const isUnseen = (op: Operation): boolean => !finalReads.some(({ result }) => shows(result, op));
      const mayReplace = (op: Operation): boolean =>
        op.f !== 'read' && op.f !== 'delete' && op.outcome !== 'fail' && op.end > update.begin;
      const witnesses = (update.f === 'add' ? [update] : ops.filter(mayReplace)).filter(isUnseen);
      return finalReads.length > 0 && isUnseen(update) ? { update, finalReads, witnesses } : [];
    });
  }

  private report(node: NodeId, { update, finalReads }: Suspect): void {
    const value: LateWrite = {
      key: update.key,
      value: written(update),
      finalReads: finalReads.map(({ event }) => event),
    };
    this.state.report({ f: LATE_WRITE, node, value });
  }

  private async perform(node: NodeId, op: Invocation): Promise<Completion> {
    const { world, test } = this.state;
    const { concurrency, timeout } = test.spec;
    const client = new ClientThread(world, { thread: this.process++, concurrency, timeout, onMistake() {} });
    const completion = await new Promise<Completion | undefined>((resolve) =>
      client.perform(op, node, resolve),
    );
    client.close();
    return completion ?? { type: 'info' };
  }
}

/** An update that changes nothing, and cannot bring a lost value back. It repeats an update that the final reads show. */
function harmlessUpdate(history: History, suspects: readonly Suspect[]): Invocation | undefined {
  for (const [key, ops] of [...byKey(operationsOf(history))].reverse()) {
    const { result } = ops.findLast(({ f, outcome }) => f === 'read' && outcome === 'ok') ?? {};
    const isSuspect = suspects.some(({ update }) => update.key === key);
    const op = ops.findLast(
      (op) => (op.f === 'add' || (op.f === 'write' && !isSuspect)) && shows(result, op),
    );
    if (op !== undefined) return { f: op.f, key, value: op.argument };
  }
  // An element that the workload never adds is harmless too, and so is a key that it never reads.
  const { f, key, argument } = suspects[0]!.update;
  if (f === 'add') return typeof argument === 'number' ? { f, key, value: UNUSED_ELEMENT } : undefined;
  if (typeof key !== 'string') return undefined;
  return { f: 'write', key: `${key}0000`, value: written(suspects[0]!.update) };
}
