import { UNSUPPORTED_API } from '../../../../histories/recorded-texts.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { describeLoadFailure, type Place } from '../../../core/function-test/run/failure.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { DeclaredTest } from '../../../core/world/function-tests.ts';
import type { Happening } from '../../../core/world/happening.ts';
import { BranchPoints, RandomStream } from '../../../core/world/random.ts';
import { startupSeedOf } from '../../../core/world/startup-seed.ts';
import type { Refusal } from '../../node/process/process-end.ts';
import { requireTracingSupport, whyNoVirtualTime } from '../../traced/support.ts';
import { loadProtocols } from './interleaving/protocols.ts';
import { MachineInputs } from './machine-inputs.ts';
import { knownSharedStarts, probeOf, recordProbe } from './shared-starts.ts';
import type { SnapshotHooks } from './snapshot-hooks.ts';
import type { SharablePart } from './startup.ts';
import { Tracing, type TracingOptions } from './tracing.ts';
import { VirtualHosts, type VirtualHostsOptions } from './virtual-hosts.ts';

type Task = TestTask &
  TestListeners & {
    readonly hooks?: SnapshotHooks | undefined;
    /** Whether to record the run's startup as the probe of its test (`shared-starts.ts`). */
    readonly isProbe?: boolean;
    /** Whether the run ends with its startup. */
    readonly endsAfterStartup?: boolean;
  };

/**
 * The launcher for traced programs, or the reason why this machine cannot trace. It is loaded on first use, because loading takes
 * longer than a small run.
 */
let tracer: Pick<TracingOptions, 'launcher' | 'unsupported'> | undefined;

async function loadTracer(): Promise<void> {
  if (tracer !== undefined) return;
  const unsupported = await whyNoVirtualTime();
  tracer =
    unsupported === undefined
      ? { launcher: (await import('./traced/traced-launcher.ts')).TracedLauncher }
      : { unsupported };
}

/** Runs a test with one seed. The calling thread must have access to Node's internals. */
export async function runInVirtualTime(task: Task): Promise<TestResult> {
  if (task.interleaving !== undefined) await loadProtocols();
  const sharedStarts = startupSeedOf(task.seed) === undefined ? 0 : await sharedStartsOf(task);
  return sharedStarts === 0
    ? runWithTracing({ ...task, sharedStarts: undefined })
    : { ...(await runWithTracing({ ...task, sharedStarts })), sharedStarts };
}

/** Returns how many of the test's initial `start` and `run` calls its seeds share. Runs a probe if necessary. */
export async function sharedStartsOf(task: TestTask): Promise<number> {
  if (knownSharedStarts(task) === undefined) await probe(task, runWithTracing);
  return knownSharedStarts(task) ?? 0;
}

/** Whether seeds of the test may share their startup. To answer quickly, it assumes so for a startup that traces a program. */
export async function mayShareStartup(task: TestTask): Promise<boolean> {
  if (knownSharedStarts(task) === undefined && task.world !== 'virtual')
    await probe(task, (probeTask) => {
      let discard!: () => void;
      const tracing = new Tracing({ asked: task.traced, onNeeded: () => discard() });
      return attempt(probeTask, tracing, (discardAttempt) => {
        discard = discardAttempt;
      });
    });
  return knownSharedStarts(task) !== 0;
}

async function probe(task: TestTask, perform: (task: Task) => Promise<TestResult>): Promise<void> {
  await perform({ ...probeOf(task), isProbe: true, endsAfterStartup: true }).catch((error) => {
    // The run itself reports a usage error, if its own seed reaches it.
    if (!(error instanceof UsageError)) throw error;
  });
}

async function runWithTracing(task: Task): Promise<TestResult> {
  const requested = task.world === 'virtual' ? 'all' : task.traced;
  // Load the tracer now if the run will halt: a command at the halt may need it, and the run cannot restart at that point.
  if (requested !== undefined && task.halt !== undefined) await loadTracer();
  if (requested === 'as needed') return runTracingAsNeeded(task);
  const mayRunCommand = task.halt !== undefined && tracer?.launcher !== undefined;
  if (requested === undefined || (requested.length === 0 && !mayRunCommand))
    return attempt(task, new Tracing());
  await requireTracingSupport();
  await loadTracer();
  return attempt(task, new Tracing({ asked: requested, ...tracer }));
}

/**
 * Runs a test in the `auto` world. A Node.js program is found to need tracing only when it uses a feature that the
 * simulator lacks. The attempt is then discarded, and the run restarts with that program traced. A run therefore
 * depends only on its seed, not on what other runs have discovered.
 */
async function runTracingAsNeeded(task: Task): Promise<TestResult> {
  const { onHappening } = task;
  const rejected = new Set<string>();
  const notes: string[] = [];
  for (let { hooks } = task; ; hooks = hooks?.survivesRestarts ? hooks : undefined) {
    let discard!: () => void;
    let isDiscarded = false;
    const onNeeded = (name: string, why?: Refusal) => {
      if (isDiscarded) return;
      if (why !== undefined) notes.push(retryNote(name, why));
      hooks?.onUnsupported();
      rejected.add(name);
      isDiscarded = true;
      discard();
    };
    // Buffer trace events until it is certain that this attempt counts.
    const buffered: Happening[] = [];
    const result = await attempt(
      { ...task, hooks, ...(onHappening && { onHappening: (happening) => void buffered.push(happening) }) },
      new Tracing({ asked: 'as needed', rejected, onNeeded, ...tracer }),
      (discardAttempt) => {
        discard = discardAttempt;
      },
    );
    if (!isDiscarded) {
      for (const happening of buffered) onHappening?.(happening);
      return notes.length === 0 ? result : { ...result, notes: [...(result.notes ?? []), ...notes] };
    }
    task.onRestart?.();
    await loadTracer();
  }
}

function retryNote(name: string, { feature = 'a feature', error }: Refusal): string {
  const note = `${name} was started again under tracing, because ${feature} ${UNSUPPORTED_API}`;
  return error === undefined ? note : `${note}; its first error was: ${error}`;
}

/** Performs the run once. Before it starts, `onBegin` receives a function that ends the attempt so that it does not count. */
async function attempt(
  { hooks, isProbe = false, endsAfterStartup = false, ...task }: Task,
  tracing: Tracing,
  onBegin?: (discard: () => void) => void,
): Promise<TestResult> {
  const findPlace = async (): Promise<Place> => {
    hooks?.onUnsupported();
    const { onEvent: _, onHappening: __, halt: ___, ...plainTask } = task;
    const rerun = newRun(plainTask, { inputs: new MachineInputs(task), tracing, isWatched: true }).run;
    await rerun.perform();
    const { at = null, stack = [] } = rerun.failure ?? {};
    return { at, stack };
  };
  let isDiscarded = false;
  const onEnd = (sharable: SharablePart) => {
    if (!isDiscarded) recordProbe(task, sharable);
    if (endsAfterStartup) run.end();
  };
  const inputs = new MachineInputs(task);
  const { run, hosts } = newRun(
    task,
    {
      inputs,
      tracing,
      findPlace: endsAfterStartup ? undefined : findPlace,
      onNewHost: hooks?.onTracedHost.bind(hooks),
      startup: isProbe && knownSharedStarts(task) === undefined ? { onEnd } : undefined,
    },
    hooks,
  );
  onBegin?.(() => {
    isDiscarded = true;
    hosts.startup?.end();
    run.end();
  });
  const performed = await run.perform().finally(() => hosts.startup?.end());
  const result = inputs.addTo(performed, run.failure?.error);
  return tracing.isOff || task.world === 'virtual'
    ? result
    : { ...result, traced: [...tracing.names].sort() };
}

/** Creates a run. If the task has `sharedStarts`, all random streams use the shared seed until the end of the startup. */
function newRun(
  task: TestTask & TestListeners,
  options: VirtualHostsOptions,
  hooks?: SnapshotHooks,
): { readonly run: TestRun; readonly hosts: VirtualHosts } {
  const { seed, branch, steering, sharedStarts } = task;
  const branches = new BranchPoints(branch, steering?.branches ?? []);
  const random = new RandomStream(String(seed), branches);
  let { startup } = options;
  if (sharedStarts !== undefined) {
    branches.substitute(random.path, startupSeedOf(seed)!);
    startup = {
      maxCalls: sharedStarts,
      onLastCall: () => hooks?.onLastSharedCall?.(hosts.startup!),
      // Read the seed from the run, since a copy of a snapshot replaces it.
      onEnd: () => branches.substitute(random.path, run.task.seed),
    };
  }
  let hosts!: VirtualHosts;
  const hostsOf = (testRun: TestRun) => {
    hosts = new VirtualHosts(testRun, { ...options, startup });
    hooks?.attach(testRun, hosts.sim);
    return hosts;
  };
  const run = new TestRun(task, hostsOf, undefined, random);
  return { run, hosts };
}

/**
 * Lists the tests that a file declares, without running them. `variables` is the environment of a recorded run. Rejects
 * with a `UsageError` if the file cannot be loaded.
 */
export async function declaredIn(
  file: string,
  variables?: TestTask['variables'],
): Promise<readonly DeclaredTest[]> {
  const options = { inputs: new MachineInputs({ file, variables }), tracing: new Tracing(), onlyLoads: true };
  const { run, hosts } = newRun({ file, test: '', seed: 1 }, options);
  await run.perform();
  if (run.failure !== undefined)
    throw new UsageError(options.inputs.realIn(describeLoadFailure(file, run.failure)));
  return structuredClone(
    hosts.tester.testFile.declared.map(({ act, begin, text, running, mayEnd, ...declared }) => declared),
  );
}
