import { chmodSync, cpSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, delimiter, join } from 'node:path';
import { execa, execaSync, parseCommandString } from 'execa';
import { afterAll, expect } from 'vitest';
import { ROOT } from '../source-files.ts';
import { type Anomaly, reports } from './anomaly.ts';
import { INSTALLED } from './pack.ts';
import { PINNED_REGISTRY } from './registry-date.ts';

export const TARBALL = join(INSTALLED, 'momus.tgz');

type Environment = Readonly<Record<string, string>>;

/** A command line whose words are separated by spaces, or its words. */
type Command = string | readonly string[];

/** Node parses this file at every start, which takes longer than the rest of its start. Only downloads need it. */
const OFFLINE: Environment = { NODE_EXTRA_CA_CERTS: '' };

const INSTALL_TIMEOUT = 180_000;

/** A user's project outside the repository, with its `node_modules/.bin` on the PATH. */
export class Project {
  readonly directory: string;
  private readonly env: Environment;

  constructor(directory: string, env: Environment = {}) {
    this.directory = directory;
    this.env = env;
  }

  /** The same project with more environment variables. */
  with(env: Environment): Project {
    return new Project(this.directory, { ...this.env, ...env });
  }

  subdirectory(path: string): Project {
    return new Project(join(this.directory, path), { ...this.env, PATH: this.path });
  }

  /** Runs a command, expects its exit code, and returns stdout and stderr together. */
  async run(command: Command, exitCode = 0): Promise<string> {
    const result = await this.start(command);
    expect(result.exitCode, `${result.escapedCommand}\n${result.all}`).toBe(exitCode);
    return result.all;
  }

  /** Starts a command; its exit code is not checked. */
  start(command: Command, timeout = 0) {
    const [program, ...args] = wordsOf(command);
    return execa(program!, args, {
      cwd: this.directory,
      env: { NO_COLOR: '1', ...PINNED_REGISTRY, ...this.env, PATH: this.path },
      stdin: 'ignore',
      all: true,
      reject: false,
      timeout,
      killSignal: timeout > 0 ? 'SIGKILL' : 'SIGTERM',
    });
  }

  /** Runs the installed `momus` and expects exit code 0. */
  momus(args: Command): Promise<string> {
    return this.with(OFFLINE).run(['momus', ...wordsOf(args)]);
  }

  /** Runs the installed `momus` and expects a violation with this anomaly. `momus` is the command that starts it. */
  async violation(args: Command, anomaly: Anomaly, momus: Command = 'momus'): Promise<string> {
    const output = await this.with(OFFLINE).run([...wordsOf(momus), ...wordsOf(args)], 1);
    expect(reports(output, anomaly), `expected the anomaly ${JSON.stringify(anomaly)}:\n${output}`).toBe(
      true,
    );
    return output;
  }

  async install(...packages: readonly string[]): Promise<void> {
    const command = ['npm', 'install', '--no-audit', '--no-fund', ...packages];
    // npm occasionally hangs, so an attempt that takes this long is stopped and repeated.
    const first = await this.start(command, INSTALL_TIMEOUT);
    if (first.timedOut) await this.run(command);
    else expect(first.exitCode, `${first.escapedCommand}\n${first.all}`).toBe(0);
  }

  /** Copies a file or directory of the repository into the project. */
  copy(path: string, to = basename(path)): void {
    cpSync(join(ROOT, path), join(this.directory, to), { recursive: true });
  }

  read(file: string): string {
    return readFileSync(join(this.directory, file), 'utf8');
  }

  write(file: string, text: string): void {
    writeFileSync(join(this.directory, file), text);
  }

  private get path(): string {
    return join(this.directory, 'node_modules/.bin') + delimiter + (this.env.PATH ?? process.env.PATH);
  }
}

/** Returns functions that create projects, which are removed after the tests of the calling file. */
export function projects(): { empty(): Project; installed(): Project } {
  const directories: string[] = [];
  afterAll(() => execa('rm', ['-rf', '--', ...directories]));
  const create = (name: string): Project => {
    const directory = mkdtempSync(join(tmpdir(), name));
    directories.push(directory);
    return new Project(directory);
  };
  return {
    empty() {
      // Paths with spaces and accents are common on desktops.
      const project = create('café project-');
      project.write('package.json', '{}');
      return project;
    },
    installed() {
      const project = create('momus-e2e-');
      execaSync('cp', ['-a', `${INSTALLED}/.`, project.directory]);
      // Some tests run as an unprivileged user.
      chmodSync(project.directory, 0o755);
      return project;
    },
  };
}

/** `NAME@VERSION` with the version of the repository's development dependency. */
export function pinned(name: string): string {
  return `${name}@${JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8')).devDependencies[name]}`;
}

export function wordsOf(command: Command): readonly string[] {
  return typeof command === 'string' ? parseCommandString(command) : command;
}
