import { dirname } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { Recording } from '../../../core/function-test/run/recording.ts';
import type { TestResult, TestTask } from '../../../core/function-test/run/task.ts';
import { asVariables } from '../../../core/secrets/env-files.ts';
import { copiedAsPlain } from '../../node/bindings/threads/plain-proxies.ts';
import { fixPaths, type ProgramPaths } from '../../node/files/program-paths.ts';
import { hostFoldersOf } from '../../node/files/project-folders.ts';
import type { Process } from '../../node/process/process.ts';
import { inputsOf, type RunInputs } from '../../servers/run-inputs.ts';
import type { Simulation } from '../../sim/simulation.ts';
import { StartedPrograms } from '../installed-programs/started-programs.ts';
import { testSearchPath } from '../installed-programs/test-path.ts';
import { trackEnvFilesOf } from '../shell/read-secrets.ts';
import { ShellVariables } from '../shell/shell-variables.ts';
import { TestEnvironment } from '../shell/test-environment.ts';

type Task = Pick<TestTask, 'file' | 'variables'>;

/** Supplies the real machine's programs and environment variables to a run in virtual time, and records which the run used. */
export class MachineInputs {
  /** Directories in which programs are searched. */
  readonly path: readonly string[];
  readonly started = new StartedPrograms();
  private readonly shell: ShellVariables;
  private readonly environment: TestEnvironment;

  private readonly task: Task;
  private inputs: RunInputs | undefined;
  private paths: ProgramPaths | undefined;
  private envFiles: () => readonly string[] = () => [];

  constructor(task: Task) {
    this.task = task;
    this.path = testSearchPath(dirname(task.file));
    this.shell = new ShellVariables(process.env, task.variables);
    this.environment = new TestEnvironment(this.shell, task.file, {
      real: (path) => this.paths!.real(path),
      seenIn: (value) => this.paths!.seenIn(value),
    });
    this.started.add(task.file);
  }

  /** Sets up the project's paths for a simulation, so that neither the programs nor the history see the real machine's paths. */
  attach(sim: Simulation, recording: Recording): ProgramPaths {
    const inputs = inputsOf(sim);
    this.inputs = inputs;
    inputs.entry = this.task.file;
    this.envFiles = trackEnvFilesOf(inputs);
    inputs.searchPath = this.path;
    const view = inputs.paths;
    recording.portable = (event) => view.seenInData(event);
    this.paths = fixPaths(sim, hostFoldersOf(this.task.file), view);
    return this.paths;
  }

  /** Translates the fixed paths that programs see back to real paths, in a message for the user. */
  realIn(text: string): string {
    return this.paths?.realIn(text) ?? text;
  }

  /** Lets the test's own process read the variables of the shell. */
  showShellTo({ realm }: Process): void {
    realm.process.env = copiedAsPlain(this.environment.around(realm.process.env));
  }

  /** Adds the used programs, files and variables to the run's result. `failure` is the error with which the test failed. */
  addTo(result: TestResult, failure: string | undefined): TestResult {
    const { started, shell, environment } = this;
    const { thrown } = result;
    return {
      ...result,
      ...(thrown && {
        thrown: { ...thrown, message: this.realIn(thrown.message), stack: this.realIn(thrown.stack) },
      }),
      programs: started.describe(),
      files: this.inputs?.hashes(),
      variables: shell.toStore({
        ...result.variables,
        ...outside(() => asVariables(this.envFiles(), this.task.file)),
      }),
      notes: [...(result.notes ?? []), ...environment.notes],
      mistake:
        shell.mistake() ??
        started.mistakeBehind(failure) ??
        started.mistakeBehind(failure && this.realIn(failure)),
    };
  }
}
