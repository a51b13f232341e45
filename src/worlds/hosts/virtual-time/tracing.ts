import { relative, resolve } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { TestTask } from '../../../core/function-test/run/task.ts';
import { locateBinary } from '../../local/programs/required.ts';
import type { Refusal } from '../../node/process/process-end.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import { serverFor } from '../installed-programs/servers.ts';
import { fileAt } from '../installed-programs/test-path.ts';
import { nodeProgram } from './simulated/node-program.ts';
import type { TracedLauncher } from './traced/traced-launcher.ts';

export interface TracingOptions {
  /** The programs to trace: all, none (undefined), a list of names, or with 'as needed' every program that the simulator cannot run. */
  readonly asked?: TestTask['traced'] | 'all';
  /** Programs that needed an unsupported feature of the simulator in an earlier attempt at the run. */
  readonly rejected?: ReadonlySet<string>;
  /** Undefined until this process has loaded the tracer. */
  readonly launcher?: typeof TracedLauncher | undefined;
  /** Why this machine cannot trace programs, if that is known. */
  readonly unsupported?: string | undefined;
  /** Called with the name of a program that needs tracing but cannot be traced in this attempt. `why` is set if the simulator has tried it. */
  readonly onNeeded?: (name: string, why?: Refusal) => void;
}

/** Decides which programs of one attempt at a run are traced, and records their names. */
export class Tracing {
  /** The names of the programs that were traced, in the form that specs use (`nameOf`). */
  readonly names = new Set<string>();
  readonly options: TracingOptions;
  private readonly listedNames: ReadonlySet<string>;

  constructor(options: TracingOptions = {}) {
    const { asked, rejected = new Set<string>() } = options;
    this.options = options;
    this.listedNames = typeof asked === 'object' ? new Set(asked) : rejected;
  }

  /** Whether the run was asked to simulate every program. */
  get isOff(): boolean {
    return this.options.asked === undefined;
  }

  /** Whether simulated and traced programs may run side by side. */
  get isMixed(): boolean {
    const { asked, unsupported } = this.options;
    return asked !== undefined && asked !== 'all' && unsupported === undefined;
  }

  /** Returns the error for `compose()` in a run that cannot trace programs, or undefined if it can. */
  whyNoContainers(): string | undefined {
    const { unsupported } = this.options;
    if (this.isOff)
      return 'compose() runs real programs, and this run was asked to have none: leave out --world sim';
    return (
      unsupported &&
      `compose() has no virtual time here: ${unsupported}; root can run it in real time: momus test FILE --world linux`
    );
  }

  /** Whether to trace a program on a host without an image. Reads the real disk. */
  traces(program: ProgramToRun): boolean {
    const { asked } = this.options;
    if (!this.isMixed) return asked === 'all';
    // Simulated programs have no standard input.
    if (program.input !== undefined) return true;
    return outside(() => {
      const name = nameOf(program);
      const server = serverFor(program, program.cwd);
      // A stored spec may name a program by its path on another machine, so do not rely on the list, and check the program again.
      // Servers are not checked again, because the spec lists a server exactly if the real server ran, and not its emulator.
      const isNeeded =
        server === undefined
          ? cannotBeSimulated(program)
          : server.lacksEmulator || (asked === 'as needed' && locateBinary(server.program) !== null);
      const isTraced = this.listedNames.has(name) || isNeeded;
      if (isTraced) this.names.add(name);
      return isTraced;
    });
  }
}

/**
 * Returns a program's name in specs. A Node.js program is named by its file, relative to the test's directory,
 * regardless of the command that starts it, since `npm` and `sh` can also start it. Other programs keep the name that
 * the test used.
 */
export function nameOf(program: ProgramToRun): string {
  const { file, cwd } = program;
  if (outside(() => serverFor(program, cwd)) !== undefined) return file;
  const found = outside(() => nodeProgram(program));
  return typeof found === 'string' ? file : relative(cwd, found.file);
}

/** Whether it is clear before starting a program, other than a named server, that the simulator cannot run it. */
function cannotBeSimulated(program: ProgramToRun): boolean {
  const { file, cwd } = program;
  const found = nodeProgram(program);
  if (typeof found === 'string') return true;
  // Trace a command that does not exist, because the tracer's error lists the directories searched.
  return /^[\w-]+$/.test(file) && found.file === resolve(cwd, file) && fileAt(found.file) === null;
}
