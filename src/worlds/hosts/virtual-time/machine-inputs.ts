import { dirname } from 'node:path';
import type { Recording } from '../../../core/function-test/run/recording.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { PROJECT } from '../../../core/runtime/path-view.ts';
import type { CommandEnd } from '../../../core/world/command-end.ts';
import { semanticsOf } from '../../../core/world/semantics.ts';
import { copiedAsPlain } from '../../node/bindings/threads/plain-proxies.ts';
import type { Process } from '../../node/process/process.ts';
import type { RunInputs } from '../../servers/run-inputs.ts';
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

  private readonly task: Task;
  private inputs: RunInputs | undefined;

  constructor(task: Task) {
    this.task = task;
    this.ignoresShell = semanticsOf({ ...task, written: true }).ignoresShell;
    this.path = this.ignoresShell ? formerPathOfTests() : pathOfTests(dirname(task.file));
    this.shell = new ShellVariables(process.env, task.variables);
    this.environment = new TestEnvironment(this.shell, task.file);
    this.started.add(task.file);
  }

  /** Locates the project for a simulation, and keeps the real machine's paths out of its history. */
  attach(inputs: RunInputs, recording: Recording): void {
    this.inputs = inputs;
    inputs.entry = this.task.file;
    inputs.searchPath = this.path;
    if (!semanticsOf(this.task).showsHost) recording.portable = (event) => inputs.paths.seenInData(event);
  }

  /** The result of a command as the test sees it: with the project's real path, which the test knows from `import.meta`. */
  withRealPaths(end: CommandEnd): CommandEnd {
    const { project } = this.inputs!.paths;
    // Histories would keep a path such as `/app`, since it may be that of a URL.
    if (project === undefined || dirname(project) === '/') return end;
    const real = (text: string) => text.replaceAll(PROJECT, () => project);
    return { ...end, stdout: real(end.stdout), stderr: real(end.stderr) };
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
      files: this.inputs?.hashes(),
      variables: shell.toStore(result.variables),
      notes: [...(result.notes ?? []), ...environment.notes],
      mistake: shell.mistake() ?? started.mistakeBehind(failure),
    };
  }
}
