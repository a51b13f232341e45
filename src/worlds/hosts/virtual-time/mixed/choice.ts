import { relative, resolve } from 'node:path';
import { outside } from '../../../../core/determinism/thread-state.ts';
import type { TestTask } from '../../../../core/function-test/run/task.ts';
import { own } from '../../../../core/world/own.ts';
import { placeOf } from '../../../local/programs/required.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { SERVER_PROGRAMS } from '../../installed-programs/servers.ts';
import { fileAt } from '../../installed-programs/test-path.ts';
import { nodeProgram } from '../simulated/node-program.ts';

/** Decides for each program of a run whether it is traced, and keeps the names of those that were. */
export class Choice {
  /** Programs that ran traced, as a spec names them. */
  readonly traced = new Set<string>();
  private readonly asked: TestTask['traced'];
  private readonly named: ReadonlySet<string>;

  /** `refused`: programs that the simulator has refused something in an earlier attempt at the run. */
  constructor(asked: TestTask['traced'], refused: ReadonlySet<string>) {
    this.asked = asked;
    this.named = typeof asked === 'object' ? new Set(asked) : refused;
  }

  /** Whether any program of the run may be traced. */
  get mayTrace(): boolean {
    return this.asked !== undefined;
  }

  /** Whether a program must be traced to run as it is, or the spec says so. Reads the real disk. */
  isTraced(program: ProgramToRun): boolean {
    const { asked, named } = this;
    if (asked === undefined) return false;
    // Simulated programs have no standard input.
    if (program.input !== undefined) return true;
    return outside(() => {
      const name = nameOf(program);
      const server = own(SERVER_PROGRAMS, program.file);
      // A spec may name a program by its absolute path on another machine. Of servers it names those that were no stand-ins.
      const isNeeded =
        server === undefined ? isForeign(program) : asked === 'as needed' && placeOf(server) !== null;
      const isIt = named.has(name) || isNeeded;
      if (isIt) this.traced.add(name);
      return isIt;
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
