import type { Place } from '../../../core/function-test/run/failure.ts';
import type { TestListeners, TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { TestRun } from '../../../core/function-test/run/test-run.ts';
import { MachineInputs } from './machine-inputs.ts';
import type { MakePrograms } from './programs.ts';
import { VirtualHosts } from './virtual-hosts.ts';

/** Performs one run in virtual time. `programs`: the way to start programs on its hosts; `onBegin` gets the function that ends the run before its time. */
export async function performRun(
  task: TestTask & TestListeners,
  programs: MakePrograms,
  onBegin: (end: () => void) => void = () => {},
): Promise<TestResult> {
  const findPlace = async (): Promise<Place> => {
    const { onEvent: _, onHappening: __, halt: ___, ...same } = task;
    const options = { ...new MachineInputs(task).forHosts(programs), isWatched: true };
    const again = new TestRun(same, (run) => new VirtualHosts(run, options));
    await again.perform();
    const { at = null, stack = [] } = again.failure ?? {};
    return { at, stack };
  };
  const inputs = new MachineInputs(task);
  const run = new TestRun(task, (of) => new VirtualHosts(of, { ...inputs.forHosts(programs), findPlace }));
  onBegin(() => run.end());
  return inputs.addTo(await run.perform(), run.failure?.error);
}
