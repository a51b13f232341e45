import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ReplayFlags } from '../../flags/flags.ts';

const DEBUGGERS = ['inspect', 'gdb', 'core', 'stacks'] as const;

const given = (flags: ReplayFlags) => DEBUGGERS.filter((name) => flags[name] !== undefined);

/** The first flag that looks inside the programs of a replay, such as `--core`. */
export function debuggerFlagIn(flags: ReplayFlags): string | undefined {
  return given(flags).map((name) => `--${name}`)[0];
}

/** Throws a `UsageError` for debugger flags that exclude each other, or that lack the flag which they modify. */
export function checkDebuggerFlags(flags: ReplayFlags): void {
  const [first, second] = given(flags);
  if (second !== undefined && first !== 'core')
    throw new UsageError(`--${first}: cannot be combined with --${second}`);
  if (flags.at !== undefined && first === undefined)
    throw new UsageError('--at: sets the moment for a debugger; add --inspect, --gdb, --core or --stacks');
  if (flags.process !== undefined && (first === undefined || first === 'inspect'))
    throw new UsageError('--process: selects a traced process; add --gdb, --core or --stacks');
}
