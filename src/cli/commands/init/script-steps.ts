// Reads a script of package.json as a list of commands, without the wrappers that only set variables or measure coverage.
import { posix } from 'node:path';
import { parse } from 'shell-quote';
import type { Variables } from './project-files.ts';

/** One command of a script. */
export interface Step {
  /** The program and its arguments. */
  readonly words: readonly string[];
  /** The variables that the script sets for it. */
  readonly env: Variables;
  /** The environment files that the script loads for it, in ascending precedence. */
  readonly envFiles: readonly string[];
  /** The words that a shell would expand to file names. */
  readonly globs: readonly string[];
}

const NO_STEP: Step = { words: [], env: {}, envFiles: [], globs: [] };

/** Stands for the value of a variable that only the user's shell knows. */
const UNKNOWN = '\0';

/** Each wrapper with those of its flags that take a value. */
const WRAPPERS: Readonly<Record<string, RegExp>> = {
  'cross-env': /^$/,
  env: /^$/,
  npx: /^(-p|--package)$/,
  dotenv: /^(-e|-v|-c)$/,
  dotenvx: /^(-f|--env-file|-e|--env)$/,
  'env-cmd': /^(-f|--file)$/,
  nyc: /^(-[rxnei]|--(reporter|exclude|include|extension|report-dir|lines|branches|functions|statements))$/,
  c8: /^(-[rxneo]|--(reporter|exclude|include|extension|reports-dir|src|lines|branches|functions|statements))$/,
};

/** The name of a program without its directory: `mocha` for `./node_modules/mocha/bin/_mocha`. */
export function programName(word = ''): string {
  return word.includes('node_modules/')
    ? posix.basename(word).replace(/^_|\.[cm]?js$/g, '')
    : word.replace(/^_mocha$/, 'mocha');
}

/**
 * Returns the commands of a script, with those of its `pre` script and of the scripts that it calls. Returns undefined if it needs a real
 * shell, for example for a pipe.
 */
export function stepsOfScript(
  scripts: Variables,
  name: string,
  call = NO_STEP,
  depth = 0,
): Step[] | undefined {
  if (!Object.hasOwn(scripts, name) || depth > 8) return undefined;
  const before = Object.hasOwn(scripts, `pre${name}`)
    ? stepsOfScript(scripts, `pre${name}`, { ...call, words: [] }, depth + 1)
    : [];
  const steps = stepsOfLine(scripts[name]!, scripts, call, depth);
  return before && steps && [...before, ...steps];
}

/** Returns the commands of a shell line. `call` has the arguments to append, and the environment of the caller. */
export function stepsOfLine(line: string, scripts: Variables, call = NO_STEP, depth = 0): Step[] | undefined {
  const commands: string[][] = [[]];
  const globs = [...call.globs];
  if (/`|\$\(|\$\{\w+[^\w}]/.test(line)) return undefined;
  for (const token of parse(line, (name) => call.env[name] ?? (name === 'NODE_OPTIONS' ? '' : UNKNOWN))) {
    if (typeof token === 'string') commands.at(-1)!.push(token);
    else if ('comment' in token) break;
    else if (token.op === 'glob') {
      commands.at(-1)!.push(token.pattern);
      globs.push(token.pattern);
    } else if (token.op === '&&' || token.op === ';') commands.push([]);
    else return undefined;
  }
  commands.at(-1)!.push(...call.words);
  const steps: Step[] = [];
  let { env } = call;
  for (const words of commands) {
    if (words[0] === 'cd' || words.some((word) => word.includes(UNKNOWN))) return undefined;
    const isExport = words[0] === 'export' || words[0] === 'set';
    const step = unwrap({ words: words.slice(isExport ? 1 : 0), env, envFiles: call.envFiles, globs });
    if (isExport) env = step.env;
    const expanded = isExport || step.words.length === 0 ? [] : expand(step, scripts, depth);
    if (expanded === undefined) return undefined;
    steps.push(...expanded);
  }
  return steps;
}

/** Replaces `npm run NAME` and its equivalents with the commands of that script. */
function expand(step: Step, scripts: Variables, depth: number): Step[] | undefined {
  const [manager, ...rest] = step.words.filter((word, i) => i > 2 || !/^(-s|--silent)$/.test(word));
  if (manager === 'run-s' || (manager === 'npm-run-all' && !rest.includes('-p'))) {
    const parts = rest.map((name) => stepsOfScript(scripts, name, { ...step, words: [] }, depth + 1));
    return parts.includes(undefined) ? undefined : (parts as Step[][]).flat();
  }
  if (!/^(npm|pnpm|yarn)$/.test(manager!)) return [step];
  const [name = '', ...args] = /^(run|run-script|exec)$/.test(rest[0] ?? '') ? rest.slice(1) : rest;
  const words = args[0] === '--' ? args.slice(1) : args;
  if (rest[0] !== 'exec' && Object.hasOwn(scripts, name))
    return stepsOfScript(scripts, name, { ...step, words }, depth + 1);
  if (name.startsWith('-')) return undefined;
  return manager === 'npm' || name === 'install' ? [step] : [unwrap({ ...step, words: [name, ...args] })];
}

function unwrap(step: Step): Step {
  const [first = '', ...rest] = step.words;
  const assignment = variableIn(first);
  if (assignment !== undefined) return unwrap({ ...step, words: rest, env: { ...step.env, ...assignment } });
  const name = programName(first);
  if (!Object.hasOwn(WRAPPERS, name)) return withoutEnvFlags(step);
  const words = name === 'dotenvx' && rest[0] === 'run' ? rest.slice(1) : rest;
  const env = { ...step.env };
  const files: string[] = [];
  while (words[0]?.startsWith('-')) {
    const flag = words.shift()!;
    if (flag === '--') break;
    const value =
      WRAPPERS[name]!.test(flag) && words[0] !== '--' ? words.shift() : /^--[\w-]*file=(.*)/.exec(flag)?.[1];
    if (value === undefined || !/dotenv|env-cmd/.test(name)) continue;
    if (variableIn(value) !== undefined) Object.assign(env, variableIn(value));
    // With these tools, the first file wins.
    else files.unshift(flag === '-c' ? `.env.${value}` : value);
  }
  return unwrap({ ...step, words, env, envFiles: [...files, ...step.envFiles] });
}

/** Takes Node's `--env-file` out of a command, since Node fails if that file is missing. */
function withoutEnvFlags(step: Step): Step {
  if (!/^(node|tsx|nodemon)$/.test(step.words[0] ?? '')) return step;
  const words: string[] = [];
  const files: string[] = [];
  for (let i = 0; i < step.words.length; i++) {
    const [flag, value] = /^--env-file(?:-if-exists)?(?:=(.*))?$/.exec(step.words[i]!) ?? [];
    if (flag === undefined) words.push(step.words[i]!);
    else files.push(value ?? step.words[++i] ?? '');
  }
  return { ...step, words, envFiles: [...files, ...step.envFiles] };
}

function variableIn(word: string): Variables | undefined {
  const [, name, value] = /^([A-Za-z_]\w*)=(.*)$/s.exec(word) ?? [];
  return name === undefined ? undefined : { [name]: value! };
}
