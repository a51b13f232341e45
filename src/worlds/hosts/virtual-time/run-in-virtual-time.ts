import { UsageError } from '../../../core/errors/usage-error.ts';
import { mistakeIn } from '../../../core/function-test/run/failure.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { TestRun } from '../../../core/function-test/run/test-run.ts';
import type { DeclaredTest, TestWorld } from '../../../core/world/function-tests.ts';
import { schedulingOf, type ThreadSettings } from '../../traced/schedule/scheduling.ts';
import { refuseWithoutSupport, virtualSupport } from '../../traced/support.ts';
import { MachineInputs } from './machine-inputs.ts';
import { runMixed } from './mixed/run-mixed.ts';
import { performRun } from './perform-run.ts';
import type { MakePrograms } from './programs.ts';
import { SimulatedPrograms } from './simulated/simulated-programs.ts';
import { VirtualHosts } from './virtual-hosts.ts';

/** Ways to start programs by the worlds in virtual time. They reject with a `UsageError` where this machine can't run any there. */
const PROGRAMS: Partial<Record<TestWorld, (task: ThreadSettings) => Promise<MakePrograms>>> = {
  sim: async () => (sim, options) => new SimulatedPrograms(sim, options),
  async virtual(task) {
    await refuseWithoutSupport();
    const { TracedPrograms } = await import('./traced/traced-programs.ts');
    return (sim, options) => new TracedPrograms(sim, { ...options, scheduling: schedulingOf(task) });
  },
};

/** Runs a test with one seed. Only in a thread that sees Node's internals. */
export async function runInVirtualTime(task: TestTask & TestListeners): Promise<TestResult> {
  const { world = 'sim', traced } = task;
  // A stored run that traced nothing needs the tracer only for a command at a halt.
  const mayTrace =
    traced !== undefined &&
    (traced.length > 0 || (task.halt !== undefined && (await virtualSupport()) === true));
  if (world === 'sim' && mayTrace) return runMixed({ ...task, traced });
  return performRun(task, await PROGRAMS[world]!(task));
}

/** Reads which tests a file declares; none is run. Rejects with a `UsageError` if it can't be loaded. `variables`: those of a recorded run. */
export async function declaredIn(
  file: string,
  variables?: TestTask['variables'],
): Promise<readonly DeclaredTest[]> {
  const programs = await PROGRAMS.sim!({});
  const options = { ...new MachineInputs({ file, variables }).forHosts(programs), onlyLoads: true };
  let hosts!: VirtualHosts;
  const run = new TestRun({ file, test: '', seed: 1 }, (of) => {
    hosts = new VirtualHosts(of, options);
    return hosts;
  });
  await run.perform();
  if (run.failure !== undefined) throw new UsageError(mistakeIn(file, run.failure));
  return structuredClone(hosts.testFile.declared.map(({ act, text, running, ...declared }) => declared));
}
