import {
  type ApiRequest,
  isRejection,
  type Responded,
  type Verification,
} from '../../../histories/compared-operations.ts';
import { StartError } from '../../core/errors/start-error.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { type RandomStream, randomOf } from '../../core/world/random.ts';
import type { SeenFailure } from '../../findings/native-summary.ts';
import { SMALLEST_CLUSTER } from '../campaign/general/subject.ts';
import { drawSetup, explore, plainSetup } from './draw-native.ts';
import { failureOf } from './failure.ts';
import { inspect } from './inspect.ts';
import { keyAfterRestart, type NativeSymptom, symptomOf } from './judge-native.ts';
import { NativeRun } from './native-run.ts';
import { cpuTime } from './processes.ts';
import { type BatchRequest, type BatchResult, noCounts } from './protocol.ts';
import { commandOf, NativeShrinker } from './shrink-native.ts';
import type { Subject } from './subject.ts';

/** A batch starts runs for the first of these times, and ends those that are still active at the second, in ms. */
const BATCH_TIME = { starts: 3_000, ends: 8_000 };

/** The most failures with one symptom that a campaign shrinks. */
const MAX_PER_SYMPTOM = 3;

interface Failed {
  readonly run: NativeRun;
  readonly symptom: NativeSymptom;
}

/**
 * Performs native runs for a few seconds, or until one shows a new failure, which it shrinks. `onProgress` receives the result before
 * the failure is shrunk. Throws if the servers cannot run natively.
 */
export async function performBatch(
  subject: Subject,
  request: BatchRequest,
  onProgress: (result: BatchResult) => void,
): Promise<BatchResult> {
  const before = cpuTime();
  if (!subject.hasStarted) await inspect(subject);
  const batch = new Batch(subject, request);
  await Promise.all(Array.from({ length: batch.lanes }, () => batch.runLane()));
  batch.counts.cpuTime = cpuTime() - before;
  const failure = await batch.shrinkFailure((unshrunk) => onProgress({ ...batch.result, failure: unshrunk }));
  batch.counts.shrinkTime = cpuTime() - before - batch.counts.cpuTime;
  return { ...batch.result, failure };
}

class Batch {
  readonly counts = noCounts();
  readonly lanes: number;
  private readonly subject: Subject;
  private readonly request: BatchRequest;
  private readonly began = performance.now();
  private readonly succeeded = new Set<string>();
  private readonly doubts = new Set<string>();
  private readonly failed: Failed[] = [];
  private drawn = 0;

  constructor(subject: Subject, request: BatchRequest) {
    this.subject = subject;
    this.request = request;
    const { min, max } = subject.deploy(subject.test).deployment.nodes;
    // A run may also have a reference node or a copy.
    this.lanes = subject.lanesFor(Math.max(min, Math.min(max, SMALLEST_CLUSTER)) + 1);
  }

  get result(): BatchResult {
    const commands = Object.keys(this.subject.commands).map((name) => [name, this.succeeded.has(name)]);
    return { counts: this.counts, commands: Object.fromEntries(commands), doubts: [...this.doubts] };
  }

  async runLane(): Promise<void> {
    while (!this.isPast(BATCH_TIME.starts))
      await this.runOnce(randomOf(this.request.spec.seed).fork(`native/${this.drawn++}`));
  }

  /** Confirms and shrinks the first failure that recurs. Violations go before errors. */
  async shrinkFailure(onFound: (failure: BatchResult['failure']) => void): Promise<BatchResult['failure']> {
    const isDoubt = ({ symptom }: Failed) => Number(symptom.doubt !== undefined);
    for (const { run, symptom } of this.failed.toSorted((a, b) => isDoubt(a) - isDoubt(b))) {
      const isCopy = (run.steps.at(-1)?.value as Verification | null)?.after === 'copy';
      // A crash needs no confirmation, but a difference may only have been temporary.
      const isCrash = run.events.some(({ process }) => process === 'nemesis') && !isCopy;
      if (isCrash) onFound(failureOf(run));
      const shrinker = new NativeShrinker(this.subject, run);
      const confirmed = run.steps.length === 0 ? undefined : await shrinker.confirm();
      if (confirmed !== undefined) {
        onFound(failureOf(confirmed));
        const shrunk = await shrinker.shrink(this.request.shrinkTime);
        return failureOf(shrunk, shrinker.isPartial);
      }
      if (isCrash) return failureOf(run);
      this.doubts.add(
        symptom.doubt ?? `a native run showed ${symptom.key}, but its requests did not show that again`,
      );
    }
    return undefined;
  }

  /** Whether the batch has lasted this many ms, or has found a failure. */
  private isPast(time: number): boolean {
    return this.failed.length > 0 || performance.now() - this.began >= time;
  }

  private async runOnce(random: RandomStream): Promise<void> {
    const began = performance.now();
    const run = await this.started(random.fork('setup'));
    if (run === undefined) return;
    const avoided = avoidedCommands(this.request.seen, random.fork('avoided'));
    const startTime = performance.now() - began;
    try {
      await explore(this.subject, run, {
        random,
        avoided,
        startTime,
        isOver: () => this.isPast(BATCH_TIME.ends + 2 * startTime),
      });
      this.note(run);
    } finally {
      await run.end();
    }
  }

  /** Starts drawn servers. Resolves to undefined if the system or the server rejects their settings. */
  private async started(random: RandomStream): Promise<NativeRun | undefined> {
    const { subject } = this;
    const fewest = plainSetup(subject).nodes;
    let run: NativeRun | undefined;
    try {
      run = new NativeRun(subject, drawSetup(subject, random, this.request.keepsConfig));
      await run.start();
      if (run.setup.nodes > fewest) subject.startsCluster = true;
      return run;
    } catch (error) {
      await run?.end();
      if (!(error instanceof StartError || error instanceof UsageError)) throw error;
      const limit = run?.exceededLimit();
      if (run !== undefined && run.setup.nodes > fewest) subject.startsCluster ??= false;
      const reason = limit === undefined ? error.message.split('\n')[0] : `it reached the limit of ${limit}`;
      this.doubts.add(`a native run did not start with its drawn settings and nodes: ${reason}`);
      return undefined;
    }
  }

  private note(run: NativeRun): void {
    const { counts } = this;
    counts.runs++;
    counts.checks += run.checks;
    let command = '';
    for (const { f, type, value } of run.events) {
      if (f !== 'request') continue;
      if (type === 'invoke') command = (value as ApiRequest).command;
      if (type !== 'ok') continue;
      counts.requests++;
      if (!isRejection((value as Responded).response)) this.succeeded.add(command);
    }
    if (!run.hasFailed) return;
    const limit = run.exceededLimit();
    const symptom = limit === undefined ? symptomOf(run.test, run.events) : undefined;
    if (limit !== undefined) this.doubts.add(`a native run was ended at the limit of ${limit}`);
    if (symptom === undefined) return;
    const keys = [symptom.key, keyAfterRestart(run.test, run.events)];
    if (!keys.some((key) => isSeen(this.request.seen, key, run))) this.failed.push({ run, symptom });
    else if (symptom.doubt === undefined) counts.repeats++;
  }
}

/** Whether an earlier failure explains a run: it has the same symptom, and the run has used all of its commands. */
function isSeen(seen: readonly SeenFailure[], key: string | undefined, { steps }: NativeRun): boolean {
  const used = new Set(steps.map(commandOf));
  const alike = seen.filter((failure) => failure.key === key);
  return (
    alike.length >= MAX_PER_SYMPTOM ||
    alike.some(({ commands, isPartial }) => isPartial || commands.every((name) => used.has(name)))
  );
}

/** Most runs leave out the last command of earlier failures, so that a frequent bug does not end them before they reach a rare one. */
function avoidedCommands(seen: readonly SeenFailure[], random: RandomStream): Set<string> {
  const share = random.pick([1 / 2, 1]);
  const culpritOf = ({ commands, isPartial }: SeenFailure) =>
    (isPartial ? random.shuffle([...new Set(commands)]) : commands).slice(-1);
  return new Set(seen.filter(() => random.chance(share)).flatMap(culpritOf));
}
