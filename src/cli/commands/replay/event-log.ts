import { jsonOf } from '../../../../histories/plain-value.ts';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { nodesOf, type ResolvedSpec } from '../../../core/spec/resolve.ts';
import type { HappeningListener } from '../../../core/world/happening.ts';
import { parseDuration } from '../../../core/world/nanos.ts';
import { concerns, happeningLine } from '../../../report/happening-line.ts';
import { choose } from '../../flags/choose.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { debuggerFlagIn } from './debugger-flags.ts';

/** The number of characters to buffer, because printing each line separately is slower than the simulation. */
const BATCH_CHARS = 1 << 16;

/** Prints the events of a simulated run that match the flags. Call `end` after the run. */
export interface EventLog {
  readonly onHappening: HappeningListener;
  end(): void;
}

/** Creates the log for `--log`, or undefined without the flag. Throws a `UsageError` for an unknown node or invalid time. */
export function eventLog(
  resolved: ResolvedSpec,
  flags: ReplayFlags,
  terminal: Terminal,
): EventLog | undefined {
  const { log, node, from, to, json } = flags;
  if (!log) {
    for (const [name, value] of Object.entries({
      ...(debuggerFlagIn(flags) === undefined && { node }),
      from,
      to,
    }))
      if (value !== undefined) throw new UsageError(`--${name}: selects a part of the log; add --log`);
    return undefined;
  }
  // A function test's node is not validated, because its hosts are known only once it runs.
  const selectedNode =
    node === undefined || resolved.kind === 'function' ? node : choose(node, nodesOf(resolved), '--node');
  const begin = from === undefined ? 0 : parseDuration(from, '--from');
  const end = to === undefined ? Number.POSITIVE_INFINITY : parseDuration(to, '--to');
  if (end < begin) throw new UsageError(`--to: ${to} is before --from ${from}`);
  const style = { paint: terminal.paint, width: terminal.columns };
  let lines: string[] = [];
  let isEmpty = true;
  let size = 0;
  const flush = () => {
    if (lines.length > 0) terminal.out(lines.join('\n'));
    lines = [];
    size = 0;
  };
  return {
    onHappening(happening) {
      if (happening.time < begin || happening.time > end) return;
      if (selectedNode !== undefined && !concerns(happening, selectedNode)) return;
      const line = json ? jsonOf(happening) : happeningLine(happening, style);
      lines.push(line);
      isEmpty = false;
      size += line.length;
      if (size >= BATCH_CHARS) flush();
    },
    end() {
      flush();
      if (isEmpty) terminal.err('no events match; see --node, --from and --to');
      else if (!json) terminal.out('');
    },
  };
}
