import { internals } from '../realm/internals.ts';
import type { Realm } from '../realm/realm.ts';

/** The flags of `node`, which precede the file name. */
export interface NodeFlags {
  /** The flags as given, for `process.execArgv`. */
  readonly typed: readonly string[];
  /** The parsed values, keyed by the names that Node's library uses. */
  readonly values: Readonly<Record<string, unknown>>;
  /** Files with environment variables. */
  readonly envFiles: readonly EnvFile[];
}

interface EnvFile {
  readonly path: string;
  readonly mayBeMissing: boolean;
}

/** A `node` command line: flags, a file or inline source, and the program's arguments. */
export interface NodeCommand {
  readonly flags: NodeFlags;
  readonly file: string;
  readonly args: readonly string[];
  readonly text?: ProgramText;
}

/** Inline source code, as passed to `node -e`. */
export interface ProgramText {
  readonly code: string;
  /** Whether the result is printed, as by `node -p`. */
  readonly prints: boolean;
}

/** Name of a program that has no file. */
export const EVAL = '[eval]';

export const NO_FLAGS: NodeFlags = { typed: [], values: {}, envFiles: [] };

/** Flags that Node's library implements, and that therefore work on simulated machines. */
const SUPPORTED_FLAGS: ReadonlySet<string> = new Set([
  ...['--require', '--import', '--conditions', '--preserve-symlinks', '--preserve-symlinks-main'],
  ...['--enable-source-maps', '--stack-trace-limit', '--unhandled-rejections', '--frozen-intrinsics'],
  ...['--warnings', '--disable-warning', '--trace-warnings', '--pending-deprecation'],
  ...['--deprecation', '--throw-deprecation', '--trace-deprecation'],
  ...['--experimental-vm-modules', '--experimental-websocket', '--experimental-eventsource'],
  ...['--experimental-require-module', '--experimental-detect-module', '--experimental-default-type'],
  ...['--dns-result-order', '--network-family-autoselection', '--insecure-http-parser'],
  ...['--env-file', '--env-file-if-exists', '--input-type', '--expose-gc'],
]);

/** Flags that are accepted and ignored. They tune memory and speed, or enable TypeScript, which always works. */
const IGNORED_FLAGS =
  /^--(max-(old-space|semi-space|heap)-size|optimize-for-size|v8-pool-size|(experimental-)?(strip|transform)-types|extra-info-on-fatal-exception|node-snapshot)/;

/** TypeScript loaders, as named in `--import` and similar flags. */
const TYPESCRIPT_LOADERS =
  /^(tsx|ts-node|esbuild-register|@swc-node\/register|@swc\/register|tsconfig-paths)(\/[\w/.-]*)?$/;

/** Parses the arguments of `node`. Returns a message if the simulator can't honour them. */
export function readNodeCommand(argv: readonly string[]): NodeCommand | string {
  const { kBoolean, kNoOp, kStringList, kV8Option } = internals().binding('options').types;
  const values: Record<string, unknown> = {};
  const envFiles: EnvFile[] = [];
  let text: ProgramText | undefined;
  let i = 0;
  for (; i < argv.length && /^-./.test(argv[i]!) && argv[i] !== '--'; i++) {
    const [flag = '', ...rest] = argv[i]!.split('=');
    const { name, type, isOn } = resolveFlag(flag);
    if (name === '--version') {
      text = { code: 'process.version', prints: true };
      continue;
    }
    if (name === '--eval' || name === '--print') {
      if (name === '--print' && /^(-e|--eval)$/.test(argv[i + 1] ?? '')) i++;
      text = { code: rest.length > 0 ? rest.join('=') : (argv[++i] ?? ''), prints: name === '--print' };
      continue;
    }
    if (IGNORED_FLAGS.test(name) || type === kNoOp) continue;
    const isTypeScript =
      name === '--experimental-loader' && TYPESCRIPT_LOADERS.test(rest[0] ?? argv[i + 1] ?? '');
    if (!SUPPORTED_FLAGS.has(name) && !isTypeScript)
      return `the simulator can't honour ${flag}: leave it out; node has all its flags when it is traced (on Linux, unless the world is sim)`;
    if (type === kBoolean || name === '--expose-gc') {
      values[name] = isOn;
      values[`--no-${name.slice(2)}`] = !isOn;
      continue;
    }
    const value = rest.length > 0 || type === kV8Option ? rest.join('=') : argv[++i];
    if (value === undefined || value === '') return `node: ${flag} needs a value`;
    if (name.startsWith('--env-file')) envFiles.push({ path: value, mayBeMissing: name !== '--env-file' });
    else if (type !== kStringList) values[name] = value;
    else if (!TYPESCRIPT_LOADERS.test(value)) values[name] = [...((values[name] as string[]) ?? []), value];
  }
  const flags = { typed: argv.slice(0, i), values, envFiles };
  const words = argv.slice(argv[i] === '--' ? i + 1 : i);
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

/** Resolves a short name, an alias or `--no-...` to its canonical flag. */
function resolveFlag(flag: string): Flag {
  const { options, aliases } = internals().binding('options').getCLIOptionsInfo();
  const normalized = flag.startsWith('--') ? flag.replaceAll('_', '-') : flag;
  const name: string = aliases.get(normalized)?.[0] ?? normalized;
  const option = options.get(name);
  if (option !== undefined || !name.startsWith('--no-')) return { name, type: option?.type, isOn: true };
  const positive = `--${name.slice('--no-'.length)}`;
  return { name: positive, type: options.get(positive)?.type, isOn: false };
}

/** The body of the global function `gc`. */
const GC_BODY = "if (options?.execution === 'async') return Promise.resolve();";

/** Applies the flags that take effect before the main file. Call it inside `Process.enter`. */
export function beforeMain(
  { global, process, requireBuiltin }: Realm,
  { values, envFiles }: NodeFlags,
  isThread: boolean,
): void {
  const { '--stack-trace-limit': limit, '--require': preloads, '--expose-gc': exposesGc } = values;
  // `gc` does nothing, since programs cannot observe garbage collection.
  if (exposesGc) global.gc = global.Function('options', GC_BODY);
  if (limit !== undefined) global.Error.stackTraceLimit = Number(limit);
  // A thread inherits its process's environment, and Node's library preloads its modules.
  if (isThread) return;
  // Existing variables are not overwritten, so load in reverse order to let later files win.
  for (const { path, mayBeMissing } of envFiles.toReversed())
    try {
      process.loadEnvFile(path);
    } catch (error) {
      if (!mayBeMissing || (error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  if (preloads !== undefined) requireBuiltin('internal/modules/cjs/loader').Module._preloadModules(preloads);
}
