import { existsSync } from 'node:fs';
import { basename, join, resolve } from 'node:path';
import { inShellQuotes } from '../../../core/text/in-quotes.ts';
import { foldersAbove } from '../files/project-folders.ts';
import { type NodeCommand, readNodeCommand } from '../process/node-command.ts';
import { PATH } from '../process/process-fields.ts';
import type { ProgramToRun } from '../process/program.ts';
import { readScript, type ShellCommand } from './shell.ts';

/** The file system in which commands are resolved. */
export interface CommandFiles {
  isFile(path: string): boolean;
  /** Returns a file's text, or undefined if it does not exist. */
  read(path: string): string | undefined;
  /** Resolves symbolic links. */
  realPath(path: string): string;
}

/** The working directory and environment of a command. */
export interface CommandContext {
  readonly cwd: string;
  readonly env: Readonly<Record<string, string>>;
  /** Extra directories on the real disk in which a traced process would look for commands. See `Kernel.installedIn`. */
  readonly installedIn?: readonly string[] | undefined;
  /** Translates a path that the program sees to a path on the real disk. */
  readonly real?: (path: string) => string;
}

/**
 * A resolved command: a Node.js program, `ENOENT`, or an unsupported command. `refused` is the start of a sentence,
 * which `refusal` completes with the words that say that it is unsupported.
 */
export type Command = ProgramToRun | 'ENOENT' | { readonly refused: string };

const SHELLS = /^(sh|bash|dash)$/;
const PACKAGE_MANAGERS = /^(npm|pnpm|yarn)$/;
/** npx flags that have no effect on an installed package. */
const INSTALL_FLAGS = /^(-y|--yes|--no|--no-install|-q|--quiet|--silent)$/;
/**
 * tsx compiles TypeScript as Momus does, so it is treated as `node`. Other runners, such as ts-node, read project
 * settings, so they run as ordinary programs.
 */
const TSX = 'tsx';

/** The commands with which jest looks for faster ways to list files. If they are missing, it reads the directories itself. */
const JEST_PROBES = ['find . -type f ( -iname *.ts -o -iname *.js )', 'watchman --version'];

/** Resolves a command as execvp(3) would on a machine that has Node.js, a shell and package managers. */
export function commandOf(
  files: CommandFiles,
  file: string,
  args: readonly string[],
  context: CommandContext,
): Command {
  const name = basename(file);
  if (file === process.execPath || name === 'node' || name === 'nodejs') return nodeProgram(args, context);
  if (SHELLS.test(name)) {
    const flagIndex = args.findIndex((arg) => /^-[a-z]*c$/.test(arg));
    return flagIndex < 0
      ? { refused: `${name} without -c` }
      : shellProgram(files, file, args[flagIndex + 1] ?? '', context);
  }
  if (PACKAGE_MANAGERS.test(name)) return packageScript(files, name, args, context);
  if (name === TSX) return args[0] === 'watch' ? { refused: `${name} watch` } : nodeProgram(args, context);
  if (name === 'npx') return npxCommand(files, args, context);
  if (JEST_PROBES.includes([file, ...args].join(' '))) return 'ENOENT';
  const refused = { refused: `${file} is no Node program, and` };
  const paths = pathsOf(file, context);
  const path = paths.find((candidate) => files.isFile(candidate));
  // A program that exists on the real machine is reported as unsupported rather than missing.
  if (path === undefined)
    return [...paths, ...installedPathsOf(file, context)].some((candidate) =>
      existsSync(context.real?.(candidate) ?? candidate),
    )
      ? refused
      : 'ENOENT';
  const real = files.realPath(path);
  const [firstLine = ''] = files.read(real)!.split('\n', 1);
  const isNode = /^#!.*\b(node|tsx|ts-node)\b/.test(firstLine) || /\.[cm]?[jt]s$/.test(real);
  return isNode ? nodeProgram([real, ...args], context) : refused;
}

/** Returns the candidate paths of a program: the given path, or one per directory of the PATH. */
function pathsOf(file: string, { cwd, env }: CommandContext): string[] {
  const folders = file.includes('/') ? [cwd] : (env.PATH ?? PATH).split(':');
  return folders.map((folder) => resolve(cwd, folder, file));
}

function nodeProgram(args: readonly string[], { cwd, env }: CommandContext): Command {
  const command = nodeCommand(args, env);
  if (typeof command === 'string')
    return { refused: `node ${[...nodeOptionsFlags(env), ...args].join(' ')}` };
  return { ...command, file: resolve(cwd, command.file), cwd, env };
}

/** Returns the paths at which a traced process would look for a program. The list is empty if the program replaced its PATH. */
function installedPathsOf(file: string, { env, installedIn = [] }: CommandContext): string[] {
  const usesDefaultPath = !file.includes('/') && (env.PATH ?? PATH).endsWith(PATH);
  return usesDefaultPath ? installedIn.map((folder) => join(folder, file)) : [];
}

/** Parses the arguments of `node` together with NODE_OPTIONS. Returns a message if the simulator cannot honour them. */
export function nodeCommand(args: readonly string[], env: CommandContext['env']): NodeCommand | string {
  const envFlags = nodeOptionsFlags(env);
  const command = readNodeCommand([...envFlags, ...args]);
  if (typeof command === 'string') return command;
  return { ...command, flags: { ...command.flags, typed: command.flags.typed.slice(envFlags.length) } };
}

/** Splits NODE_OPTIONS into flags. */
function nodeOptionsFlags({ NODE_OPTIONS = '' }: CommandContext['env']): readonly string[] {
  return NODE_OPTIONS.match(/("[^"]*"|\S)+/g)?.map((word) => word.replaceAll('"', '')) ?? [];
}

/** Resolves `sh -c`. A single external command replaces the shell, as with `exec`. */
function shellProgram(files: CommandFiles, shell: string, text: string, context: CommandContext): Command {
  const script = readScript(text, context.env);
  if (script === null) return { refused: `the command "${text}" needs a shell, which` };
  const [first] = script;
  if (script.length === 1 && first !== undefined && !first.isBuiltIn) {
    const { words, env } = first;
    const command = commandOf(files, words[0]!, words.slice(1), {
      ...context,
      env: { ...context.env, ...env },
    });
    if (command !== 'ENOENT') return command;
  }
  return textProgram(runScript, [shell, script], context);
}

/** Creates a program that evaluates the source text of `run` with the given arguments. */
function textProgram<A extends readonly unknown[]>(
  run: (...args: A) => void,
  args: A,
  context: CommandContext,
): ProgramToRun {
  const code = `(${run})(...${JSON.stringify(args)})`;
  return {
    cwd: context.cwd,
    env: context.env,
    file: resolve(context.cwd, '[shell]'),
    args: [],
    text: { code, prints: false },
  };
}

/**
 * Runs the commands of a script in sequence, as a shell does. This function's source text is evaluated **inside** a
 * simulated process.
 */
function runScript(shell: string, script: readonly ShellCommand[]): void {
  const { spawn } = require('node:child_process');
  const { signals } = require('node:os').constants;
  const builtIns: Readonly<Record<string, (args: string[]) => number>> = {
    ':': () => 0,
    true: () => 0,
    false: () => 1,
    echo(args) {
      const isLine = args[0] !== '-n';
      process.stdout.write(isLine ? `${args.join(' ')}\n` : args.slice(1).join(' '));
      return 0;
    },
    cd([folder = process.env.HOME ?? '/']) {
      try {
        process.chdir(folder);
        return 0;
      } catch {
        process.stderr.write(`${shell}: 1: cd: can't cd to ${folder}\n`);
        return 2;
      }
    },
    exit: ([code]) => process.exit(code === undefined ? process.exitCode : Number(code)),
  };
  const next = (i: number, code: number): void => {
    process.exitCode = code;
    const command = script[i];
    if (command === undefined) return;
    const { words, env, when, isBuiltIn } = command;
    if ((when === '&&' && code !== 0) || (when === '||' && code === 0)) {
      next(i + 1, code);
      return;
    }
    const [name = ':', ...args] = words;
    if (isBuiltIn) {
      next(i + 1, builtIns[name]!(args));
      return;
    }
    spawn(name, args, { stdio: 'inherit', env: { ...process.env, ...env } })
      .on('error', () => {
        process.stderr.write(`${shell}: 1: ${name}: not found\n`);
        next(i + 1, 127);
      })
      .on('exit', (status: number | null, signal: NodeJS.Signals | null) =>
        next(i + 1, status ?? 128 + signals[signal!]),
      );
  };
  next(0, 0);
}

/** Resolves `npx` for an installed package. Installing packages is not supported. */
function npxCommand(files: CommandFiles, args: readonly string[], context: CommandContext): Command {
  const [name = '', ...commandArgs] = args.slice(args.findIndex((arg) => !INSTALL_FLAGS.test(arg)));
  const command =
    name === '' ? 'ENOENT' : commandOf(files, name, commandArgs, withProjectBin(context, context.cwd));
  return command === 'ENOENT' ? { refused: ['npx', ...args].join(' ') } : command;
}

/** Resolves `npm start`, `pnpm run` and similar commands to their script in package.json. */
function packageScript(
  files: CommandFiles,
  manager: string,
  args: readonly string[],
  context: CommandContext,
): Command {
  const refused = { refused: [manager, ...args].join(' ') };
  const end = args.indexOf('--');
  const managerArgs = end < 0 ? args : args.slice(0, end);
  const withoutFlags = (list: readonly string[]) => list.slice(list.findIndex((arg) => !arg.startsWith('-')));
  const words = withoutFlags(managerArgs);
  const isRun = /^run(-script)?$/.test(words[0] ?? '');
  const [name, ...trailingArgs] = isRun ? withoutFlags(words.slice(1)) : words;
  // npm consumes the flags before `--` itself.
  const scriptArgs = trailingArgs.filter((arg) => manager !== 'npm' || !arg.startsWith('-'));
  if (end >= 0) scriptArgs.push(...args.slice(end + 1));
  const isProject = (directory: string) => files.isFile(join(directory, 'package.json'));
  const folder = foldersAbove(join(context.cwd, 'package.json')).find(isProject) ?? '/';
  const { name: project = '', scripts = {} } = parseManifest(files.read(join(folder, 'package.json')));
  if (name === undefined || typeof scripts[name] !== 'string') return refused;
  const quoted = scriptArgs.map((word) => ` ${inShellQuotes(word)}`).join('');
  const steps = [scripts[`pre${name}`], `${scripts[name]}${quoted}`, scripts[`post${name}`]];
  const env = {
    ...withProjectBin(context, folder).env,
    npm_lifecycle_event: name,
    npm_package_name: project,
  };
  return shellProgram(files, 'sh', steps.filter(Boolean).join(' && '), { ...context, cwd: folder, env });
}

/** Parses a package.json. Returns an empty object if it is missing or invalid. */
function parseManifest(text = ''): {
  readonly name?: string;
  readonly scripts?: Readonly<Record<string, unknown>>;
} {
  try {
    return JSON.parse(text) ?? {};
  } catch {
    return {};
  }
}

/** Prepends a project's `node_modules/.bin` directories to the PATH. */
function withProjectBin(context: CommandContext, folder: string): CommandContext {
  const { env } = context;
  const binDirectories = foldersAbove(join(folder, 'package.json')).map((directory) =>
    join(directory, 'node_modules/.bin'),
  );
  return { ...context, env: { ...env, PATH: [...binDirectories, env.PATH ?? PATH].join(':') } };
}
