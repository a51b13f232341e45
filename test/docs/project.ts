import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join, resolve } from 'node:path';
import { execa } from 'execa';
import { onTestFinished } from 'vitest';
import { ROOT } from '../source-files.ts';
import { AS_INSTALLED } from '../worlds/hosts/project-with.ts';

/** Runs a binary of the project as `npx` does, without the time that npm takes to start. */
const NPX = '#!/bin/sh\nnpm_command=exec exec "$@"\n';
/** Variables that would tell an example that it runs under vitest, npm or a CI system. */
const NOT_INHERITED = /^(VITEST|npm_|GITHUB_|(CI|TEST|MODE|NODE_ENV|NODE_EXTRA_CA_CERTS|FORCE_COLOR)$)/;

/** The result of a command. */
export interface Ran {
  readonly exitCode: number | undefined;
  /** Standard output and standard error. A line ends in `...` where it would name a path of this machine. */
  readonly printed: readonly string[];
}

/** A user's project outside the repository, with Momus installed. It is removed when the test ends. */
export class Project {
  private readonly directory = realpathSync(mkdtempSync(join(tmpdir(), 'momus-docs-')));

  /** `packages`: development dependencies of Momus that the project has too. `momus`: the directory of the package. */
  constructor(packages: readonly string[], momus: string) {
    onTestFinished(() => rmSync(this.directory, { recursive: true, force: true }));
    this.write('package.json', '{ "type": "module" }\n');
    this.write('node_modules/.bin/npx', NPX);
    if (packages.includes('vitest')) this.write('vitest.config.mjs', AS_INSTALLED);
    this.link('node_modules/momus', momus);
    this.link('node_modules/.bin/momus', join(momus, 'bin/momus.mjs'));
    for (const name of new Set(packages)) {
      this.link(`node_modules/${name}`, `node_modules/${name}`);
      const binary = `node_modules/.bin/${name}`;
      if (existsSync(join(ROOT, binary))) this.link(binary, binary);
    }
  }

  write(file: string, content: string): void {
    writeFileSync(this.pathOf(file), content, { mode: content.startsWith('#!') ? 0o755 : 0o644 });
  }

  /** Runs a shell command in the project. */
  async run(line: string): Promise<Ran> {
    const inherited = Object.entries(process.env).filter(([name]) => !NOT_INHERITED.test(name));
    const PATH = join(this.directory, 'node_modules/.bin') + delimiter + process.env.PATH;
    // One pipe for both streams keeps the order of their lines.
    const { exitCode, stdout } = await execa('sh', ['-c', `exec 2>&1\n${line}`], {
      cwd: this.directory,
      env: { ...Object.fromEntries(inherited), PATH, NO_COLOR: '1' },
      extendEnv: false,
      stdin: 'ignore',
      reject: false,
    });
    return { exitCode, printed: stdout.trimEnd().split('\n').map(this.withoutPaths, this) };
  }

  private withoutPaths(line: string): string {
    const found = [this.directory, ROOT].map((path) => line.indexOf(path)).filter((index) => index >= 0);
    return found.length === 0 ? line.trimEnd() : `${line.slice(0, Math.min(...found))}...`;
  }

  private link(file: string, target: string): void {
    symlinkSync(realpathSync(resolve(ROOT, target)), this.pathOf(file));
  }

  private pathOf(file: string): string {
    const path = join(this.directory, file);
    mkdirSync(dirname(path), { recursive: true });
    return path;
  }
}
