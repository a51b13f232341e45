import { internals } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';

/** Flags of `node`, which stand before the name of its file. */
export interface NodeFlags {
  /** As typed: `process.execArgv`. */
  readonly typed: readonly string[];
  /** Their values, by the names under which Node's library reads them. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Files with environment variables. */
  readonly envFiles: readonly EnvFile[];
}

interface EnvFile {
  readonly path: string;
  readonly mayBeMissing: boolean;
}

/** A command line of `node`: flags, a file or the text of a program, and the program's own arguments. */
export interface NodeCommand {
  readonly flags: NodeFlags;
  readonly file: string;
  readonly args: readonly string[];
  readonly text?: ProgramText;
}

/** A program in the text of a command. */
export interface ProgramText {
  readonly code: string;
  /** Whether its value is printed, as by `node -p`. */
  readonly prints: boolean;
}

/** Name of a program that has no file. */
export const EVAL = '[eval]';

export const NO_FLAGS: NodeFlags = { typed: [], values: {}, envFiles: [] };

/** Flags that Node's library carries out by itself, on simulated machines, too. */
const HONOURED: ReadonlySet<string> = new Set([
  ...['--require', '--import', '--conditions', '--preserve-symlinks', '--preserve-symlinks-main'],
  ...['--enable-source-maps', '--stack-trace-limit', '--unhandled-rejections', '--frozen-intrinsics'],
  ...['--warnings', '--disable-warning', '--trace-warnings', '--pending-deprecation'],
  ...['--deprecation', '--throw-deprecation', '--trace-deprecation'],
  ...['--experimental-vm-modules', '--experimental-websocket', '--experimental-eventsource'],
  ...['--experimental-require-module', '--experimental-detect-module', '--experimental-default-type'],
  ...['--dns-result-order', '--network-family-autoselection', '--insecure-http-parser'],
  ...['--env-file', '--env-file-if-exists', '--input-type', '--expose-gc'],
]);

/** Flags that are accepted and ignored: they are about memory and speed, or ask for TypeScript, which runs anyway. */
const WITHOUT_EFFECT =
  /^--(max-(old-space|semi-space|heap)-size|optimize-for-size|v8-pool-size|(experimental-)?(strip|transform)-types|extra-info-on-fatal-exception|node-snapshot)/;

/** Packages that run TypeScript, as `--import` and the like name them. */
const RUNS_TYPESCRIPT =
  /^(tsx|ts-node|esbuild-register|@swc-node\/register|@swc\/register|tsconfig-paths)(\/[\w/.-]*)?$/;

/** Parses the arguments of `node`. Returns a message if the simulator can't honour them. */
export function readNodeCommand(typed: readonly string[]): NodeCommand | string {
  const { kBoolean, kNoOp, kStringList, kV8Option } = internals().binding('options').types;
  const values: Record<string, unknown> = {};
  const envFiles: EnvFile[] = [];
  let text: ProgramText | undefined;
  let i = 0;
  for (; i < typed.length && /^-./.test(typed[i]!) && typed[i] !== '--'; i++) {
    const [given = '', ...rest] = typed[i]!.split('=');
    const { name, type, isOn } = flagCalled(given);
    if (name === '--version') {
      text = { code: 'process.version', prints: true };
      continue;
    }
    if (name === '--eval' || name === '--print') {
      if (name === '--print' && /^(-e|--eval)$/.test(typed[i + 1] ?? '')) i++;
      text = { code: rest.length > 0 ? rest.join('=') : (typed[++i] ?? ''), prints: name === '--print' };
      continue;
    }
    if (WITHOUT_EFFECT.test(name) || type === kNoOp) continue;
    const isTypeScript =
      name === '--experimental-loader' && RUNS_TYPESCRIPT.test(rest[0] ?? typed[i + 1] ?? '');
    if (!HONOURED.has(name) && !isTypeScript)
      return `the simulator can't honour ${given}: leave it out; node has all its flags when it is traced (on Linux, unless the world is sim)`;
    if (type === kBoolean || name === '--expose-gc') {
      values[name] = isOn;
      values[`--no-${name.slice(2)}`] = !isOn;
      continue;
    }
    const value = rest.length > 0 || type === kV8Option ? rest.join('=') : typed[++i];
    if (value === undefined || value === '') return `node: ${given} needs a value`;
    if (name.startsWith('--env-file')) envFiles.push({ path: value, mayBeMissing: name !== '--env-file' });
    else if (type !== kStringList) values[name] = value;
    else if (!RUNS_TYPESCRIPT.test(value)) values[name] = [...((values[name] as string[]) ?? []), value];
  }
  const flags = { typed: typed.slice(0, i), values, envFiles };
  const words = typed.slice(typed[i] === '--' ? i + 1 : i);
  if (text !== undefined) return { flags, file: EVAL, args: words, text };
  const [file, ...args] = words;
  if (file === undefined || file === '-')
    return "node needs a file to run here, as in start('node', 'server.js')";
  return { flags, file, args };
}

interface Flag {
  readonly name: string;
  readonly type: number | undefined;
  readonly isOn: boolean;
}

/** Resolves a short name, an alias or `--no-...` to the flag that it stands for. */
function flagCalled(given: string): Flag {
  const { options, aliases } = internals().binding('options').getCLIOptionsInfo();
  const plain = given.startsWith('--') ? given.replaceAll('_', '-') : given;
  const name: string = aliases.get(plain)?.[0] ?? plain;
  const known = options.get(name);
  if (known !== undefined || !name.startsWith('--no-')) return { name, type: known?.type, isOn: true };
  const positive = `--${name.slice('--no-'.length)}`;
  return { name: positive, type: options.get(positive)?.type, isOn: false };
}

/** Text of the global function `gc`. */
const COLLECT = "if (options?.execution === 'async') return Promise.resolve();";

/** Carries out the flags that come before the program's own file. To be called as code of the process. */
export function beforeMain(
  { global, process, requireBuiltin }: Realm,
  { values, envFiles }: NodeFlags,
  isThread: boolean,
): void {
  const { '--stack-trace-limit': limit, '--require': first, '--expose-gc': hasCollector } = values;
  // Programs can't see what V8 has collected.
  if (hasCollector) global.gc = global.Function('options', COLLECT);
  if (limit !== undefined) global.Error.stackTraceLimit = Number(limit);
  // A thread has the variables of its process, and Node's library loads its modules.
  if (isThread) return;
  // A variable that is there stays, and later files come before earlier ones.
  for (const { path, mayBeMissing } of envFiles.toReversed())
    try {
      process.loadEnvFile(path);
    } catch (error) {
      if (!mayBeMissing || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  if (first !== undefined) requireBuiltin('internal/modules/cjs/loader').Module._preloadModules(first);
}
