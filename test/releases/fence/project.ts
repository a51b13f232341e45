import { execFileSync, spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { compile } from '../../worlds/traced/behaviours/build.ts';
import type { Scenario } from './scenarios.ts';

const PACKAGES = join(import.meta.dirname, '../../../node_modules');
const FREESTANDING = ['-nostdlib', '-ffreestanding', '-fno-stack-protector'];

/** How a command of Momus is started. */
export interface Launch extends Pick<Scenario, 'env' | 'wrapped'> {
  /** A command that runs its further arguments. */
  readonly prefix?: readonly string[];
}

/** Runs a command of the Momus that is installed in a project, and returns its output. Throws unless it ends with a verdict. */
export function momusIn(
  project: string,
  args: readonly string[],
  { env, prefix = [], wrapped }: Launch = {},
): string {
  // A project may be a copy, so its path is known only now.
  if (wrapped !== undefined)
    writeFileSync(join(project, 'wrapper.sh'), `exec '${join(project, wrapped)}' 2>/dev/null\n`);
  const main = join(project, 'node_modules/momus/dist/src/cli/main.js');
  const [program, ...words] = [...prefix, process.execPath, main, ...args];
  const { status, stdout, stderr } = spawnSync(program!, words, {
    cwd: project,
    encoding: 'utf8',
    env: { ...process.env, FENCE_LABEL: 'set', ...env },
  });
  if (status === null || status > 2)
    throw new Error(`momus ${args.join(' ')}: exit code ${status}\n${stdout}${stderr}`);
  return stdout;
}

/** Creates the project of a scenario in an empty directory. `momus` is the root of a built package. */
export function createProject(project: string, momus: string, { needs, library }: Scenario): void {
  cpSync(join(import.meta.dirname, 'project'), project, { recursive: true });
  writeFileSync(join(project, 'package.json'), '{ "type": "module" }');
  mkdirSync(join(project, 'node_modules'));
  symlinkSync(momus, join(project, 'node_modules/momus'));
  for (const name of ['pg', 'mariadb'])
    symlinkSync(join(PACKAGES, name), join(project, 'node_modules', name));
  if (needs === undefined) return;
  const program = needs === 'image' ? 'probe' : needs;
  const source = join(project, `${program}.c`);
  compile(source, join(project, program), ['-static', ...FREESTANDING]);
  if (library !== undefined) compile(source, join(project, library), ['-shared', '-fPIC', ...FREESTANDING]);
  if (needs !== 'image') return;
  // The same files give the same digest, so repeated runs do not fill the image cache.
  const fixed = ['--owner=0', '--group=0', '--mode=755', '--mtime=@1700000000'];
  execFileSync('tar', ['-cf', 'probe.tar', ...fixed, 'probe'], { cwd: project });
  momusIn(project, ['images', 'load', 'probe.tar', '--name', 'momus-test-probe:1']);
}
