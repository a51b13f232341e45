import { relative } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { quoted } from '../../../core/spec/quoted.ts';
import { nodesOf, type ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inSeconds, type Nanos } from '../../../core/world/nanos.ts';
import { judgedRun, readMoment } from '../../../debug/at/moment.ts';
import { type ProcessName, processText, type Selection } from '../../../debug/gdb/messages.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { choose } from '../../flags/choose.ts';

/** Throws a `UsageError` unless gdb can attach to the run's processes. */
export function requireTraced(flag: string, resolved: ResolvedSpec, node: string | undefined): void {
  const { world, traced } = resolved.spec;
  if (world === 'sim' && (resolved.kind === 'system' || traced === undefined))
    throw new UsageError(`${flag}: this run has no traced programs; use --inspect for simulated ones`);
  if (process.arch !== 'x64') throw new UsageError(`${flag}: is supported only on x86-64`);
  if (node !== undefined && resolved.kind === 'system') choose(node, nodesOf(resolved), '--node');
}

/** Explains why no process was selected. `running` is undefined if the run never reached the moment. */
export function nothingSelected(
  { node, process }: Selection,
  at: Nanos,
  running: readonly ProcessName[] | undefined,
): string {
  if (running === undefined) return `the run ended before ${inSeconds(at)}`;
  const problem = `no traced process${process === undefined ? '' : ` "${process}"`} runs${node === undefined ? '' : ` on ${node}`}`;
  const runningText = running.length === 0 ? '' : `; running: ${running.map(processText).join(', ')}`;
  return `${problem} at ${inSeconds(at)}${runningText}`;
}

/** Parses `--at`, which defaults to the moment of the violation. See `readMoment`. */
export async function momentOf(
  flag: string,
  at: string | undefined,
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  violation?: 'begun',
): Promise<Nanos> {
  if (at === undefined && recorded?.valid === true)
    throw new UsageError(`${flag}: this run has no violation; choose a moment, as in --at 2.5s`);
  return readMoment(at ?? 'violation', '--at', () => judgedRun(resolved, recorded), violation);
}

/** Formats a path as a shell argument. The path is relative if it is inside the current directory. */
export function pathArgument(path: string): string {
  const relativePath = relative('.', path);
  return quoted(relativePath.startsWith('..') ? path : relativePath);
}
