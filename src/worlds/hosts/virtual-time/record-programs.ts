import { basename } from 'node:path';
import { thrownBy } from '../../../core/errors/thrown.ts';
import type { NodeId } from '../../../core/faults/fault.ts';
import { messageRecorder } from '../../../core/function-test/program-messages/message-recorder.ts';
import type { NetworkExplanations } from '../../../core/function-test/run/hosts.ts';
import type { TestRun } from '../../../core/function-test/run/test-run.ts';
import { isDiskError } from '../../../core/ledger/classify.ts';
import type { Observation } from '../../../core/world/world.ts';
import type { ProcessEnd } from '../../node/process/process-end.ts';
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
  const recorder = messageRecorder(recording, ledger, sim.semantics);
  return {
    onLine: ({ name }, running, line) => recorder.line(running, basename(running.program.file), name, line),
    onOutput: ({ name }, running, stream, text) => {
      outputs.add(name, text, sim.now, !states.isStartingServer(running));
      run.crashRun?.onAcknowledgement(name, 'some output');
      const level = stream === 'stderr' ? 'error' : 'log';
      sim.tracer?.record({ what: 'console', node: name, level, text });
    },
    onEnd: ({ name }, running, end, isAwaited) => {
      const { process, program } = running;
      recording.lose(process ?? running, name, 'its program has ended');
      if (process === tester.process) tester.onEnd(end);
      else if (end.code !== 0) {
        const failed = { node: name, file: program.file, end, isAwaited };
        recording.observe(crashOf(failed, run, hints));
        const isServer = !program.isCommand && !isAwaited;
        running.isInterrupted =
          isServer && !sim.semantics.forgivingDisk && diskFaultOf(failed, run) !== undefined;
      }
    },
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
  /** Whether the test was waiting for the program to start, in which case the test decides what the failure means. */
  readonly isAwaited: boolean;
}

/**
 * Returns the disk fault that excuses an exit, if any. Stopping is a legitimate reaction to a failing disk; an
 * unrelated exception is not.
 */
function diskFaultOf(
  { node, end: { error } }: Pick<FailedProgram, 'node' | 'end'>,
  run: TestRun,
): string | undefined {
  return error === undefined || isDiskError(error) ? run.ledger.diskFaults.of(node) : undefined;
}

/** Builds the history event for a program that exited with an error. */
function crashOf(
  { node, file, end, isAwaited }: FailedProgram,
  run: TestRun,
  hints: NetworkExplanations,
): Observation {
  const { code, error, how, printed } = end;
  const diskFault = diskFaultOf({ node, end }, run);
  if (diskFault !== undefined && !isAwaited)
    run.ledger.addNote(`${basename(file)} on ${node} stopped, which is legitimate: ${diskFault}`);
  const reason = end.expected ?? (isAwaited ? 'its start was awaited' : diskFault);
  const expected = reason === undefined ? {} : { expected: reason };
  const process = basename(file);
  const hintFor = (text: string) => {
    const hint = hints.explain(text, node);
    return hint === undefined ? {} : { hint };
  };
  if (error === undefined) {
    // Without an exception, the output is the only evidence of the cause.
    const log = printed?.log ?? run.outputs.lastLines()[node] ?? [];
    const why = printed?.error ?? `ended with exit code ${code}`;
    const value = { process, code, log, ...expected, ...hintFor(why) };
    return { f: 'process/exit', node, value, error: why };
  }
  const { error: message, at = null, stack } = thrownBy(error);
  const value = { at, stack, ...expected, ...(how && { how: `${how} in ${process}` }), ...hintFor(message) };
  return { f: 'process/crash', node, value, error: message };
}
