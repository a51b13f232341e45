import { dirname } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { semanticsOf, worded } from '../../../core/world/semantics.ts';
import { copiedAsPlain } from '../../node/bindings/threads/plain-proxies.ts';
import { StartedPrograms } from '../installed-programs/started-programs.ts';
import { formerPathOfTests, pathOfTests } from '../installed-programs/test-path.ts';
import { ShellVariables } from '../shell/shell-variables.ts';
import { TestEnvironment } from '../shell/test-environment.ts';
import type { MakePrograms, Programs } from './programs.ts';
import type { VirtualHostsOptions } from './virtual-hosts.ts';

type Task = Pick<TestTask, 'file' | 'variables' | 'semantics' | 'shell'>;

/** Gives a run in virtual time the programs and the variables of the real machine, and records which of them it used. */
export class MachineInputs {
  private readonly task: Task;
  private readonly started = new StartedPrograms();
  private readonly shell: ShellVariables;
  private readonly environment: TestEnvironment;

  constructor(task: Task) {
    this.task = task;
    this.shell = new ShellVariables(process.env, task.variables);
    this.environment = new TestEnvironment(this.shell, task.file);
    this.started.add(task.file);
  }

  forHosts(makePrograms: MakePrograms): Pick<VirtualHostsOptions, 'programs' | 'onTester'> {
    const { started, environment, task } = this;
    const { ignoresShell } = semanticsOf({ ...task, written: true });
    const path = ignoresShell ? formerPathOfTests() : pathOfTests(dirname(task.file));
    return {
      programs: (sim, run) => this.notingRefusals(makePrograms(sim, { ...run, path, started })),
      onTester({ realm }) {
        if (!ignoresShell) realm.process.env = copiedAsPlain(environment.around(realm.process.env));
      },
    };
  }

  /** Completes the result of the run. `failure`: the error with which the test failed. */
  addTo(result: TestResult, failure: string | undefined): TestResult {
    const { started, shell, environment } = this;
    return {
      ...result,
      programs: started.describe(),
      variables: shell.toStore(result.variables),
      notes: [...(result.notes ?? []), ...environment.notes],
      mistake: shell.mistake() ?? started.mistakeBehind(failure),
    };
  }

  private notingRefusals(programs: Programs): Programs {
    const start = programs.start.bind(programs);
    programs.start = (host, program, listener) =>
      start(host, program, {
        ...listener,
        refused: (reason) => {
          const why = worded(reason, host.semantics);
          outside(() => this.started.cannotStart(why, program.cwd));
          listener.refused(why);
        },
      });
    return programs;
  }
}
