import { basename } from 'node:path';
import { type ExcuseFields, excuseFields } from '../../../../histories/excuses.ts';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { messageRecorder } from '../../../core/function-test/program-messages/message-recorder.ts';
import type { NetworkExplanations } from '../../../core/function-test/run/hosts.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { isDiskError } from '../../../core/ledger/classify.ts';
import type { FailedCalls } from '../../../core/ledger/disk-fault-log.ts';
import { type Circumstances, judgeExit } from '../../../core/ledger/exit-judge.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { Running } from '../../node/machine/host.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
import { childCrashEvent } from '../../servers/unexpected-exit.ts';
import type { Simulation } from '../../sim/simulation.ts';
import type { ProgramListener, ProgramStates } from './program-states.ts';
import type { TesterProcess } from './tester-process.ts';

export interface RecordOptions {
  readonly sim: Simulation;
  readonly states: ProgramStates;
  readonly hints: NetworkExplanations;
  readonly tester: TesterProcess;
}

/** Creates a listener that records the output, messages and exits of a run's programs. */
export function recordPrograms(run: TestRun, { sim, states, hints, tester }: RecordOptions): ProgramListener {
  const { recording, ledger, outputs } = run;
  const recorder = messageRecorder(recording, ledger);
  /** The programs whose failure counts as a crash, or has reached the test as an error. */
  const reported = new WeakSet<Running>();
  const circumstancesOf = (host: NodeId, failedCalls: FailedCalls | undefined): Circumstances => ({
    disk: ledger.diskFaults.of(host, failedCalls),
    permitted: ledger.permitted,
  });
  return {
    onLine: ({ name }, running, line) => recorder.line(running, basename(running.program.file), name, line),
    onOutput: ({ name }, running, stream, text) => {
      outputs.add(name, text, sim.now, !states.isStartingServer(running));
      run.crashRun?.onAcknowledgement(name, 'some output');
      const level = stream === 'stderr' ? 'error' : 'log';
      sim.tracer?.record({ what: 'console', node: name, level, text, isWrite: true });
    },
    onEnd: ({ name }, running, end, isAwaited) => {
      const { process, program } = running;
      recording.lose(process ?? running, name, 'its program has ended');
      if (process === tester.process) tester.onEnd(end);
      else if (end.code !== 0) {
        const circumstances = { ...circumstancesOf(name, end.failedCalls), isAwaited, others: [end.excuse] };
        const event = crashOf({ node: name, file: program.file, end, circumstances }, run, hints);
        recording.observe(event);
        if (event.value.excuse === undefined || isAwaited) reported.add(running);
        // The end of a disk fault restarts the servers that have exited during it.
        const mayBeDiskError = end.error === undefined || isDiskError(end.error);
        const isServer = !program.isCommand && !isAwaited;
        running.isInterrupted = isServer && mayBeDiskError && ledger.diskFaults.has(name);
      }
    },
    onChildCrash: ({ name }, running, crash, failedCalls) => {
      const event = childCrashEvent(name, crash, circumstancesOf(name, failedCalls), reported.has(running));
      if (event !== null) recording.observe(event);
    },
    onRestart: ({ name }) => ledger.assertions.noteStart(name),
    onKilled: (host, running) => {
      recording.lose(running.process ?? running, host.name, 'killed');
      recording.lose(host.name, host.name, 'killed');
    },
  };
}

interface FailedProgram {
  readonly node: NodeId;
  readonly file: string;
  readonly end: ProcessEnd;
  readonly circumstances: Circumstances;
}

/** Builds the history event for a program that exited with an error. */
function crashOf(
  { node, file, end, circumstances }: FailedProgram,
  run: TestRun,
  hints: NetworkExplanations,
): Observation & { readonly value: ExcuseFields } {
  const { code, error, how, printed } = end;
  const process = basename(file);
  const hintFor = (text: string) => {
    const hint = hints.explain(text, node);
    return hint === undefined ? {} : { hint };
  };
  if (error === undefined) {
    // Without an exception, the output is the only evidence of the cause.
    const log = printed?.log ?? run.outputs.lastLines()[node] ?? [];
    const why = printed?.error ?? `ended with exit code ${code}`;
    const excuse = judgeExit({ ...printed, code, error: why, log }, circumstances);
    const value = {
      process,
      code,
      log,
      ...(printed?.frames && { frames: printed.frames }),
      ...(printed?.formerError && { formerError: printed.formerError }),
      ...excuseFields(excuse),
      ...hintFor(why),
    };
    return { f: 'process/exit', node, value, error: why };
  }
  const { error: message, at = null, stack } = thrownBy(error);
  const excuse = judgeExit(
    { code, error: message, thrown: { isDiskError: isDiskError(error) } },
    // An uncaught `assert(response.ok)` may be an assertion of the test, so it must name the disk error like any exception.
    { ...circumstances, ignoresFailedChecks: true },
  );
  const value = {
    at,
    stack,
    ...excuseFields(excuse),
    ...(how && { how: `${how} in ${process}` }),
    ...hintFor(message),
  };
  return { f: 'process/crash', node, value, error: message };
}
