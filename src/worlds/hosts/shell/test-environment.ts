import { basename } from 'node:path';
import { callers } from './callers.ts';
import { Mentions } from './mentions.ts';
import type { ShellVariables } from './shell-variables.ts';

/**
 * After this many reads of an unset variable, its callers are no longer examined. Some packages read `NODE_ENV` on
 * every call.
 */
const MAX_PROBES = 20;

type Variables = Record<string, string | undefined>;

/** Translates between real paths and the ones that the test sees. */
interface Paths {
  real(path: string): string;
  seenIn(value: string): string;
}

/**
 * Decides which shell variables a test's simulated process sees: the ones that the user's code reads, or that the test
 * file or a calling file mentions. Packages and Node probe many others, such as `PGPORT`, `HTTP_PROXY` and
 * `FORCE_COLOR`, which describe the real machine and stay hidden.
 */
export class TestEnvironment {
  /** Notes for the user; they do not depend on the shell. */
  readonly notes = new Set<string>();
  private readonly shell: ShellVariables;
  private readonly file: string;
  private readonly paths: Paths;
  private readonly mentions = new Mentions();
  /** Variables that were taken from the shell, or that the test has set or deleted. */
  private readonly settled = new Set<string | symbol>();
  private readonly probes = new Map<string, number>();

  /** `file` is the test file. */
  constructor(shell: ShellVariables, file: string, paths: Paths) {
    this.paths = paths;
    this.shell = shell;
    this.file = file;
  }

  /** Creates `process.env` from `own`, the variables that every simulated process has. */
  around(own: Variables): Variables {
    const { settled } = this;
    for (const name of Object.keys(own)) settled.add(name);
    const seen = (name: string | symbol): Variables => {
      if (typeof name === 'string' && !settled.has(name) && !(name in own) && this.mayRead(name))
        this.take(name, own);
      return own;
    };
    const changed = (name: string | symbol): Variables => {
      settled.add(name);
      return own;
    };
    return new Proxy(own, {
      get: (_, name) => Reflect.get(seen(name), name),
      has: (_, name) => Reflect.has(seen(name), name),
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(seen(name), name),
      set: (_, name, value) => Reflect.set(changed(name), name, value),
      deleteProperty: (_, name) => Reflect.deleteProperty(changed(name), name),
      ownKeys: () => {
        for (const name of this.listed()) this.take(name, own);
        return Reflect.ownKeys(own);
      },
    });
  }

  private isMentioned(file: string, name: string): boolean {
    return this.mentions.has(this.paths.real(file), name);
  }

  private take(name: string, own: Variables): void {
    this.settled.add(name);
    const value = this.shell.read(name);
    if (value !== undefined) own[name] = this.paths.seenIn(value);
  }

  private mayRead(name: string): boolean {
    // `JSON.stringify` and `await` look for these.
    if (name === 'toJSON' || name === 'then') return false;
    if (this.mentions.has(this.file, name)) return true;
    const probes = this.probes.get(name) ?? 0;
    if (probes >= MAX_PROBES && this.shell.peek(name) === undefined) return false;
    this.probes.set(name, probes + 1);
    const { direct, files } = callers();
    return direct !== undefined || files.some((file) => this.isMentioned(file, name));
  }

  /**
   * Returns the variables that an enumeration adds. Listing all of them would make the run depend on the whole shell.
   */
  private listed(): string[] {
    const { direct, files } = callers();
    if (direct !== undefined)
      this.notes.add(
        `${basename(direct.file)}:${direct.line} enumerates process.env, which lists only those variables of your shell that this file or the test file mentions. To pass on another one, name it: { NAME: process.env.NAME }`,
      );
    const isMentioned = (name: string) => [this.file, ...files].some((file) => this.isMentioned(file, name));
    return this.shell.list().filter((name) => !this.settled.has(name) && isMentioned(name));
  }
}
