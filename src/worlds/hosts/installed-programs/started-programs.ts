import { resolve } from 'node:path';
import { own } from '../../../core/world/own.ts';
import type { UsedProgram } from '../../../core/world/used-program.ts';
import { describePrograms } from '../../local/programs/describe-program.ts';
import { placeOf } from '../../local/programs/required.ts';
import { versionOf } from '../../traced/platform.ts';
import { SERVER_PROGRAMS } from './servers.ts';
import { pathOfTests } from './test-path.ts';

/** The programs of this machine that one run of a function test started, and those that it could not start. */
export class StartedPrograms {
  /** Paths, each with the version where that is known. */
  private readonly started = new Map<string, string | undefined>();
  /** Errors that the test got, each with the usage error that it becomes if the test fails with it. */
  private readonly mistakes = new Map<string, string>();

  add(path: string): void {
    if (!this.started.has(path)) this.started.set(path, undefined);
  }

  /** Adds the program of a command, and its first argument if that is a file, as in `python3 client.py`. `name`: as the test calls it. */
  addCommand(name: string, [program, first]: readonly string[], folder: string): void {
    const server = own(SERVER_PROGRAMS, name);
    const path = server && placeOf(server);
    if (path) this.started.set(path, versionOf(server));
    else if (program !== undefined) {
      this.add(program);
      if (first !== undefined && /\.\w+$/.test(first)) this.add(resolve(folder, first));
    }
  }

  /**
   * Notes that a program cannot be started. `error` is the text that the test gets; it may enter the history, so only the usage error lists the directories
   * that were searched. `why`: the reason, if the error does not give it.
   */
  cannotStart(error: string, folder: string, why = error): void {
    const searched = /no program ".*" on this machine$/.test(why) ? pathOfTests(folder) : [];
    const where = `; Momus searched your PATH, the system's directories and node_modules/.bin: ${searched.join(', ')}`;
    this.mistakes.set(error, searched.length === 0 ? why : why + where);
  }

  describe(): UsedProgram[] {
    return describePrograms(this.started);
  }

  /** The usage error behind the error with which the test failed; undefined if it failed for another reason. A test may catch such an error. */
  mistakeBehind(failure: string | undefined): string | undefined {
    return [...this.mistakes].find(([error]) => failure?.includes(error))?.[1];
  }
}
