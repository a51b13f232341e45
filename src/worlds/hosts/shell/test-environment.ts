import { basename } from 'node:path';
import { callers } from './callers.ts';
import { Mentions } from './mentions.ts';
import type { ShellVariables } from './shell-variables.ts';

/**
 * After this many reads of an unset variable, the stack is no longer inspected for it. Inspection is slow, and some packages read
 * `NODE_ENV` on every call.
 */
const MAX_PROBES = 20;

type Variables = Record<string, string | undefined>;

/** Translates between real paths and the paths that the test sees. */
interface Paths {
  real(path: string): string;
  seenIn(value: string): string;
}

/**
 * Decides which shell variables a test's simulated process sees. A variable is visible if the user's code reads it, or if the test
 * file or a user file on the stack mentions it. Packages and Node probe many other variables, such as `PGPORT`, `HTTP_PROXY` and
 * `FORCE_COLOR`, which describe the real machine and stay hidden.
 */
export class TestEnvironment {
  /** Notes for the user. Their text does not depend on the shell. */
  readonly notes = new Set<string>();
  private readonly shell: ShellVariables;
  private readonly file: string;
  private readonly paths: Paths;
  private readonly mentions = new Mentions();
  /** Variables that were taken from the shell, or that the test has set or deleted. */
  private readonly resolvedNames = new Set<string | symbol>();
  private readonly probes = new Map<string, number>();

  private readonly listsRecorded: boolean;

  /** `file` is the test file or module. With `listsRecorded`, an enumeration also reveals all variables in the spec. */
  constructor(shell: ShellVariables, file: string, paths: Paths, { listsRecorded = false } = {}) {
    this.listsRecorded = listsRecorded;
    this.paths = paths;
    this.shell = shell;
    this.file = file;
  }

  /**
   * Creates the proxy for `process.env`. `env` holds the variables that every simulated process has, and visible shell variables are
   * copied into it on first use.
   */
  around(env: Variables): Variables {
    const { resolvedNames } = this;
    for (const name of Object.keys(env)) resolvedNames.add(name);
    const beforeRead = (name: string | symbol): Variables => {
      if (typeof name === 'string' && !resolvedNames.has(name) && !(name in env) && this.mayRead(name))
        this.copyFromShell(name, env);
      return env;
    };
    const beforeWrite = (name: string | symbol): Variables => {
      resolvedNames.add(name);
      return env;
    };
    return new Proxy(env, {
      get: (_, name) => Reflect.get(beforeRead(name), name),
      has: (_, name) => Reflect.has(beforeRead(name), name),
      getOwnPropertyDescriptor: (_, name) => Reflect.getOwnPropertyDescriptor(beforeRead(name), name),
      set: (_, name, value) => Reflect.set(beforeWrite(name), name, value),
      deleteProperty: (_, name) => Reflect.deleteProperty(beforeWrite(name), name),
      ownKeys: () => {
        for (const name of this.enumerableNames()) this.copyFromShell(name, env);
        return Reflect.ownKeys(env);
      },
    });
  }

  private isMentioned(file: string, name: string): boolean {
    return this.mentions.has(this.paths.real(file), name);
  }

  private copyFromShell(name: string, env: Variables): void {
    this.resolvedNames.add(name);
    const value = this.shell.read(name);
    if (value !== undefined) env[name] = this.paths.seenIn(value);
  }

  private mayRead(name: string): boolean {
    // `JSON.stringify` and `await` probe these properties, which are not variables.
    if (name === 'toJSON' || name === 'then') return false;
    if (this.mentions.has(this.file, name)) return true;
    const probes = this.probes.get(name) ?? 0;
    if (probes >= MAX_PROBES && this.shell.peek(name) === undefined) return false;
    this.probes.set(name, probes + 1);
    const { direct, files } = callers();
    return direct !== undefined || files.some((file) => this.isMentioned(file, name));
  }

  /**
   * Returns the shell variables that an enumeration of `process.env` reveals. Only mentioned variables are listed, because listing
   * all would make the run depend on the whole shell.
   */
  private enumerableNames(): string[] {
    const { direct, files } = callers();
    if (direct !== undefined)
      this.notes.add(
        `${basename(direct.file)}:${direct.line} enumerates process.env, which lists only those variables of your shell that this file or the test file mentions. To pass on another one, name it: { NAME: process.env.NAME }`,
      );
    const isMentioned = (name: string) =>
      (this.listsRecorded && this.shell.isRecorded(name)) ||
      [this.file, ...files].some((file) => this.isMentioned(file, name));
    return this.shell.list().filter((name) => !this.resolvedNames.has(name) && isMentioned(name));
  }
}
