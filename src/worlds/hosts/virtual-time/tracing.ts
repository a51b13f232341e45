import { relative, resolve } from 'node:path';
import { outside } from '../../../core/determinism/thread-state.ts';
import type { TestTask } from '../../../core/function-test/run/task.ts';
import { own } from '../../../core/world/own.ts';
import { placeOf } from '../../local/programs/required.ts';
import type { ProgramToRun } from '../../node/process/program.ts';
import { SERVER_PROGRAMS } from '../installed-programs/servers.ts';
import { fileAt } from '../installed-programs/test-path.ts';
import { nodeProgram } from './simulated/node-program.ts';
import type { TracedLauncher } from './traced/traced-launcher.ts';

export interface TracingOptions {
  /** The programs to trace: all, none (undefined), those named, or those that the simulator cannot run. */
  readonly asked?: TestTask['traced'] | 'all';
  /** Programs that needed an unsupported feature of the simulator in an earlier attempt at the run. */
  readonly rejected?: ReadonlySet<string>;
  /** Undefined until this process has loaded the tracer. */
  readonly launcher?: typeof TracedLauncher | undefined;
  /** Why this machine cannot trace programs, if that is known. */
  readonly unsupported?: string | undefined;
  /** Called with the name of a program that needs tracing and cannot get it in this attempt. */
  readonly onNeeded?: (name: string) => void;
}

/** Decides which programs of one attempt at a run are traced, and records their names. */
export class Tracing {
  /** The programs that were traced, as a spec names them. */
  readonly names = new Set<string>();
  readonly options: TracingOptions;
  private readonly named: ReadonlySet<string>;

  constructor(options: TracingOptions = {}) {
    const { asked, rejected = new Set<string>() } = options;
    this.options = options;
    this.named = typeof asked === 'object' ? new Set(asked) : rejected;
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

  /** The error of `compose()` in a run that cannot trace programs; undefined if it can. */
  whyNoContainers(): string | undefined {
    const { unsupported } = this.options;
    if (this.isOff)
      return 'compose() runs real programs, and this run was asked to have none: leave out --world sim';
    return (
      unsupported &&
      `compose() has no virtual time here: ${unsupported}; root can run it in real time: momus test FILE --world linux`
    );
  }

  /** Whether a program on a host without a root of its own is traced. Reads the real disk. */
  traces(program: ProgramToRun): boolean {
    const { asked } = this.options;
    if (!this.isMixed) return asked === 'all';
    // Simulated programs have no standard input.
    if (program.input !== undefined) return true;
    return outside(() => {
      const name = nameOf(program);
      const server = own(SERVER_PROGRAMS, program.file);
      // A stored spec may name a program by its path on another machine. It names a server only if the real one ran, and not its emulator.
      const isNeeded =
        server === undefined ? isForeign(program) : asked === 'as needed' && placeOf(server) !== null;
      const isTraced = this.named.has(name) || isNeeded;
      if (isTraced) this.names.add(name);
      return isTraced;
    });
  }
}

/**
 * The name of a program in specs. One for Node is called by its file, seen from the folder of the test, whichever command starts it: `npm` and `sh` also start
 * programs that must be traced. All others are called as the test calls them.
 */
export function nameOf(program: ProgramToRun): string {
  const { file, cwd } = program;
  if (Object.hasOwn(SERVER_PROGRAMS, file)) return file;
  const found = outside(() => nodeProgram(program));
  return typeof found === 'string' ? file : relative(cwd, found.file);
}

/** Whether it is known before its start that the simulator can't run a program, which is no server, as it is. */
function isForeign(program: ProgramToRun): boolean {
  const { file, cwd } = program;
  const found = nodeProgram(program);
  if (typeof found === 'string') return true;
  // A command that is nowhere: the answer names the places where it was looked for.
  return /^[\w-]+$/.test(file) && found.file === resolve(cwd, file) && fileAt(found.file) === null;
}
