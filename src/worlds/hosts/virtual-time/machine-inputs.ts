import { dirname } from 'node:path';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { semanticsOf } from '../../../core/world/semantics.ts';
import { copiedAsPlain } from '../../node/bindings/threads/plain-proxies.ts';
import type { Process } from '../../node/process/process.ts';
import { StartedPrograms } from '../installed-programs/started-programs.ts';
import { formerPathOfTests, pathOfTests } from '../installed-programs/test-path.ts';
import { ShellVariables } from '../shell/shell-variables.ts';
import { TestEnvironment } from '../shell/test-environment.ts';

type Task = Pick<TestTask, 'file' | 'variables' | 'semantics'>;

/** Gives a run in virtual time the programs and the variables of the real machine, and records which of them it used. */
export class MachineInputs {
  /** Directories in which programs are searched. */
  readonly path: readonly string[];
  readonly started = new StartedPrograms();
  private readonly ignoresShell: boolean;
  private readonly shell: ShellVariables;
  private readonly environment: TestEnvironment;

  constructor(task: Task) {
    this.ignoresShell = semanticsOf({ ...task, written: true }).ignoresShell;
    this.path = this.ignoresShell ? formerPathOfTests() : pathOfTests(dirname(task.file));
    this.shell = new ShellVariables(process.env, task.variables);
    this.environment = new TestEnvironment(this.shell, task.file);
    this.started.add(task.file);
  }

  /** Lets the test's own process read the variables of the shell. */
  showShellTo({ realm }: Process): void {
    if (!this.ignoresShell) realm.process.env = copiedAsPlain(this.environment.around(realm.process.env));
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
}
