// Turns the commands of scripts into the arguments of `start` and `run`.
import { inShellQuotes } from '../../../core/text/in-quotes.ts';
import type { ProjectFiles } from './project-files.ts';
import { programName, type Step } from './script-steps.ts';

const RUNS_FILE = /^(node|tsx|ts-node|ts-node-esm|ts-node-dev|tsnd|nodemon)$/;

/** The modules that compile or resolve TypeScript. Momus does that itself for a main file. */
const TYPESCRIPT_LOADER =
  /^(tsx|ts-node|esbuild-register|@swc-node\/register|@swc\/register|tsconfig-paths)(\/|$)/;

/** The flags of Node.js and of file watchers that take the next word as their value. */
const TAKES_VALUE =
  /^(-[rCweiPOd]|--(require|import|loader|experimental-loader|conditions|ext|ignore|project|tsconfig|delay|signal|config|watch-path))$/;

/** The flags that a program's behaviour may depend on. The others watch files, attach debuggers or configure a compiler. */
const NODE_FLAG =
  /^(-r|-C|--(require|import|conditions|enable-source-maps|no-[\w-]*warnings|unhandled-rejections|openssl-legacy-provider|experimental-(?!strip|transform)[\w-]+))$/;

/** A step without variables. */
export function stepOf(...words: string[]): Step {
  return { words, env: {}, envFiles: [], globs: [] };
}

/** Returns a step whose program Momus finds, and simulates if it can. */
export function runnable(step: Step, files: ProjectFiles): Step {
  const [program = '', ...args] = step.words;
  const name = programName(program);
  const [installed] = files.findUpwards(/./, 'node_modules/.bin').filter((path) => path.endsWith(`/${name}`));
  const words = installed === undefined || /^(node|tsx|npm)$/.test(name) ? step.words : [installed, ...args];
  if (!words.some((word) => step.globs.includes(word))) return { ...step, words };
  const line = words.map((word) =>
    step.globs.includes(word) || /^[\w./=:-]+$/.test(word) ? word : inShellQuotes(word),
  );
  return { ...step, words: ['sh', '-c', line.join(' ')], globs: [] };
}

/** If a step only runs one of the project's files, returns a step that runs its source, without a build or a file watcher. */
export function directStep(step: Step, files: ProjectFiles): Step | undefined {
  const [first, ...rest] = step.words;
  const runner = programName(first);
  if (runner === 'nest' && rest[0] === 'start') {
    const main = sourceOf('src/main', files);
    return main === undefined ? undefined : { ...step, words: [main] };
  }
  if (!RUNS_FILE.test(runner)) return undefined;
  const flags: string[] = [];
  const words = runner === 'tsx' && rest[0] === 'watch' ? rest.slice(1) : rest;
  while (words[0]?.startsWith('-')) {
    const [flag = '', ...parts] = words.shift()!.split('=');
    if (/^(-x|--exec|--test|--eval|--print)$/.test(flag) || (flag === '-e' && runner !== 'nodemon'))
      return undefined;
    const takesValue = TAKES_VALUE.test(flag) || (flag === '--watch' && runner === 'nodemon');
    const value = parts.length > 0 ? parts.join('=') : takesValue ? words.shift() : undefined;
    if (!NODE_FLAG.test(flag) || TYPESCRIPT_LOADER.test(value ?? '')) continue;
    flags.push(
      ...(value === undefined ? [flag] : flag.startsWith('--') ? [`${flag}=${value}`] : [flag, value]),
    );
  }
  const [path, ...args] = words;
  const file = path === undefined ? undefined : sourceOf(path, files);
  if (file === undefined) return undefined;
  if (flags.length === 0 && /\.[cm]?[jt]s$/.test(file)) return { ...step, words: [file, ...args] };
  if (!/\.[cm]?ts$/.test(file)) return { ...step, words: ['node', ...flags, file, ...args] };
  // A traced `node` could not run TypeScript, so the flags go into a variable.
  const options = flags.map((flag) => (/\s/.test(flag) ? JSON.stringify(flag) : flag));
  const NODE_OPTIONS = [step.env.NODE_OPTIONS ?? [], options].flat().join(' ');
  return { ...step, words: [file, ...args], env: { ...step.env, NODE_OPTIONS } };
}

/** Whether a step builds the project. Momus runs sources, and expects other build results to exist. */
export function isBuild({ words }: Step): boolean {
  return /^((tsc|tsup|tsdown|esbuild|swc|babel|webpack|rollup|tsc-alias)( |$)|\w+ build\b|prisma generate)/.test(
    lineOf(words),
  );
}

/** Whether a step has no part in a test: it manages containers, waits for them, cleans up or lints. */
export function isIrrelevant({ words }: Step): boolean {
  return /^(docker|docker-compose|podman|wait-on|wait-port|\S*wait-for\S*|sleep|echo|clear|rimraf|rm|eslint|prettier|biome|standard|xo|tslint|jshint|tsd|tsc .*--noEmit|npm (i|ci|install|audit))( |$)/.test(
    lineOf(words),
  );
}

/** The words of a command as one line, for matching and for notes. */
export function lineOf([program, ...args]: readonly string[]): string {
  return [programName(program), ...args].join(' ');
}

/** The command for the project's Python: that of its virtual environment, or else the one on the PATH. */
export function pythonOf(files: ProjectFiles): string {
  const environments = files.findUpwards(/^\.?v?env$/).map((directory) => `${directory}/bin/python`);
  return environments.find((path) => files.has(path)) ?? 'python3';
}

/** Finds a file, or the source from which it is built: `src/main.ts` for `dist/main.js`. */
function sourceOf(path: string, files: ProjectFiles): string | undefined {
  const stem = path.replace(/^\.\//, '').replace(/\.[cm]?[jt]s$/, '');
  const source = stem.replace(/^(dist|build|out)\/(src\/)?/, 'src/');
  const withExtensions = (one: string) =>
    ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((extension) => `${one}.${extension}`);
  return [
    ...(source === stem ? [] : withExtensions(source)),
    path.replace(/^\.\//, ''),
    ...withExtensions(stem),
    ...withExtensions(`${stem}/index`),
  ].find((file) => !file.includes('node_modules/') && files.has(file) && files.pathsIn(file).length === 0);
}
