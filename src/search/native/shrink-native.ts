import {
  type ApiRequest,
  isRejection,
  type Responded,
  type Verification,
} from '../../../histories/compared-operations.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { nodesOf } from '../../core/spec/resolve.ts';
import { ownSettings } from '../../core/world/server-parameters.ts';
import { plainSetup } from './draw-native.ts';
import { keyAfterRestart, symptomOf } from './judge-native.ts';
import { NativeRun, type Step } from './native-run.ts';
import { removeChunks } from './remove-chunks.ts';
import type { Setup, Subject } from './subject.ts';

/** The pause between two equal dumps that shows a difference to be lasting, in ms. */
const CONFIRMING_PAUSE = 500;

/** The steps of a run, and its servers. */
interface Candidate {
  readonly setup: Setup;
  readonly steps: readonly Step[];
}

/** Repeats a failed native run with fewer steps, nodes and settings, and keeps the smallest run with the same symptom. */
export class NativeShrinker {
  /** Whether the time has run out before the steps were minimal. */
  isPartial = false;
  private readonly subject: Subject;
  /** The keys of the symptom. Until the failure is confirmed, a clean restart may replace a kill. */
  private keys: readonly (string | undefined)[];
  private best: NativeRun;
  private deadline = Number.POSITIVE_INFINITY;

  constructor(subject: Subject, failed: NativeRun) {
    this.subject = subject;
    this.best = failed;
    this.keys = [symptomOf(failed.test, failed.events)!.key, keyAfterRestart(failed.test, failed.events)];
  }

  /**
   * Repeats the failure in a form that also runs in virtual time, and with a last check that waits until the contents are stable.
   * Resolves to undefined if it does not recur.
   */
  async confirm(): Promise<NativeRun | undefined> {
    const { setup, steps } = this.best;
    const last = steps.at(-1)!;
    // These checks have changed nothing.
    const earlier = steps
      .slice(0, -1)
      .filter((step) => step.f !== 'compare' && (step.f !== 'verify' || isRecovery(step)));
    const { after } = last.f === 'verify' ? (last.value as Verification) : {};
    // A bug that a clean restart shows too should not be reported as needing a kill.
    const recoveries = after === 'kill' || after === 'copy' ? (['restart', 'kill'] as const) : [after];
    const candidates = recoveries.map((recovery) => ({
      setup,
      steps: [...earlier, changed(last, { after: recovery, pause: CONFIRMING_PAUSE })],
    }));
    if ((await this.firstFailing([...candidates, candidates.at(-1)!])) < 0) return undefined;
    this.keys = [symptomOf(this.best.test, this.best.events)!.key];
    return this.best;
  }

  /** Shrinks a confirmed failure for about `time` ms, and confirms the result. */
  async shrink(time: number): Promise<NativeRun> {
    const confirmed = this.best;
    this.deadline = performance.now() + time;
    await this.simplify();
    // Whole commands go first, because that takes the fewest trials.
    const commands = [...new Set(this.earlierSteps.map(commandOf))];
    await this.minimizeSteps(commands, (steps, kept) =>
      steps.filter((step) => kept.includes(commandOf(step))),
    );
    for (let length = Infinity; this.best.steps.length < length;) {
      length = this.best.steps.length;
      await this.minimizeSteps(this.earlierSteps, (_, kept) => kept);
    }
    this.isPartial = performance.now() >= this.deadline;
    await this.minimizeSettings();
    this.deadline = Number.POSITIVE_INFINITY;
    const shrunk = this.best === confirmed ? confirmed : await this.confirm();
    this.isPartial ||= shrunk === undefined;
    return shrunk ?? confirmed;
  }

  private get lanes(): number {
    return this.subject.lanesFor(this.best.cluster.nodes.length);
  }

  private get earlierSteps(): readonly Step[] {
    return this.best.steps.slice(0, -1);
  }

  /** The last step, without a pause. */
  private get lastStep(): Step {
    return changed(this.best.steps.at(-1)!, { pause: undefined });
  }

  private async minimizeSteps<Item>(
    items: readonly Item[],
    select: (steps: readonly Step[], kept: readonly Item[]) => readonly Step[],
  ): Promise<void> {
    const { earlierSteps, lastStep, best } = this;
    const candidateOf = (kept: readonly Item[]) => ({
      setup: best.setup,
      steps: [...select(earlierSteps, kept), lastStep],
    });
    await this.remove(items, candidateOf);
  }

  private async minimizeSettings(): Promise<void> {
    const { setup } = this.best;
    const { parameters } = plainSetup(this.subject);
    const fixed = ownSettings(parameters).map((pair) => pair.join('='));
    const all = ownSettings(setup.parameters).map((pair) => pair.join('='));
    const steps = [...this.earlierSteps, this.lastStep];
    if ((await this.firstFailing([{ setup: { ...setup, parameters }, steps }])) === 0) return;
    const candidateOf = (kept: readonly string[]) => ({
      setup: { ...setup, parameters: { ...setup.parameters, settings: [...kept, ...fixed].join(';') } },
      steps,
    });
    const drawn = all.filter((setting) => !fixed.includes(setting));
    await this.remove(drawn, candidateOf);
  }

  /** Removes the parts that few failures need: further nodes, earlier restarts and maintenance, and rejected requests. */
  private async simplify(): Promise<void> {
    const { earlierSteps, lastStep } = this;
    const { setup, events, test } = this.best;
    const { nodes } = plainSetup(this.subject);
    const firstNode = nodesOf(test)[0]!;
    const results = events.filter(({ process, type }) => process === 0 && type !== 'invoke');
    const isRejected = (i: number) => isRejection((results[i]!.value as Responded).response);
    const candidateOf = (kept: readonly string[]): Candidate => ({
      setup: {
        ...setup,
        hasReference: kept.includes('reference'),
        nodes: kept.includes('cluster') ? setup.nodes : nodes,
      },
      steps: [
        ...earlierSteps.filter(({ f }, i) =>
          f === 'request' ? !isRejected(i) || kept.includes('rejected') : kept.includes('others'),
        ),
        lastStep,
      ].map((step) => (kept.includes('cluster') ? step : { ...step, node: firstNode })),
    });
    const parts = [
      earlierSteps.some(({ f }, i) => f === 'request' && isRejected(i)) && 'rejected',
      earlierSteps.some(({ f }) => f !== 'request') && 'others',
      (setup.nodes > nodes || this.best.steps.some(({ node }) => node !== firstNode)) && 'cluster',
      setup.hasReference && 'reference',
    ].filter((part) => part !== false);
    if (parts.length > 1 && (await this.firstFailing([candidateOf([])])) === 0) return;
    await this.remove(parts, candidateOf);
  }

  private async remove<Item>(
    items: readonly Item[],
    candidateOf: (kept: readonly Item[]) => Candidate,
  ): Promise<void> {
    await removeChunks(items, {
      lanes: this.lanes,
      fail: (candidates) => this.tryAll(candidates.map(candidateOf)),
      isOver: () => performance.now() >= this.deadline,
    });
  }

  private async firstFailing(candidates: readonly Candidate[]): Promise<number> {
    const { lanes } = this;
    for (let from = 0; from < candidates.length && performance.now() < this.deadline; from += lanes) {
      const index = (await this.tryAll(candidates.slice(from, from + lanes))).indexOf(true);
      if (index >= 0) return from + index;
    }
    return -1;
  }

  /** Runs the candidates at once, and keeps the first that has the symptom. */
  private async tryAll(candidates: readonly Candidate[]): Promise<boolean[]> {
    const runs = await Promise.all(candidates.map((one) => this.trial(one)));
    this.best = runs.find((run) => run !== undefined) ?? this.best;
    return runs.map((run) => run !== undefined);
  }

  /** Resolves to the run if it has the symptom. */
  private async trial({ setup, steps }: Candidate): Promise<NativeRun | undefined> {
    let run: NativeRun | undefined;
    try {
      run = new NativeRun(this.subject, setup);
      await run.start();
      for (const step of steps) if (!run.hasFailed) await run.perform(step);
      const symptom = run.hasFailed ? symptomOf(run.test, run.events) : undefined;
      const isSame = symptom !== undefined && this.keys.includes(symptom.key);
      return isSame && run.steps.length > 0 && run.exceededLimit() === undefined ? run : undefined;
    } catch (error) {
      // Not every subset of the settings is valid.
      if (error instanceof StartError || error instanceof UsageError) return undefined;
      throw error;
    } finally {
      await run?.end();
    }
  }
}

/** The name of a request's command, or else the name of the step. */
export function commandOf({ f, value }: Step): string {
  return f === 'request' ? (value as ApiRequest).command : f;
}

function isRecovery({ value }: Step): boolean {
  const { after } = value as Verification;
  return after === 'restart' || after === 'kill';
}

/** Changes a `verify` step, and leaves any other unchanged. */
function changed(step: Step, changes: Verification): Step {
  return step.f === 'verify' ? { ...step, value: { ...(step.value as Verification), ...changes } } : step;
}
