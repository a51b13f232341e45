import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ReplayFlags } from '../../flags/flags.ts';

const DEBUGGERS = ['inspect', 'gdb', 'core', 'stacks'] as const;

const debuggersIn = (flags: ReplayFlags) => DEBUGGERS.filter((name) => flags[name] !== undefined);

/** Returns the first debugger flag that is set, such as `--core`. */
export function debuggerFlagIn(flags: ReplayFlags): string | undefined {
  return debuggersIn(flags).map((name) => `--${name}`)[0];
}

/** Throws a `UsageError` if debugger flags conflict, or if `--at` or `--process` is used without a debugger flag. */
export function checkDebuggerFlags(flags: ReplayFlags): void {
  const [first, second] = debuggersIn(flags);
  if (second !== undefined && first !== 'core')
    throw new UsageError(`--${first}: cannot be combined with --${second}`);
  if (flags.at !== undefined && first === undefined)
    throw new UsageError('--at: sets the moment for a debugger; add --inspect, --gdb, --core or --stacks');
  if (flags.process !== undefined && (first === undefined || first === 'inspect'))
    throw new UsageError('--process: selects a traced process; add --gdb, --core or --stacks');
}
