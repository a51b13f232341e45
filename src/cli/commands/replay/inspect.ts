import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { nodesOf, type ResolvedSpec } from '../../../core/spec/resolve.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import { inSeconds, type Nanos } from '../../../core/world/nanos.ts';
import { judgedRun, readMoment } from '../../../debug/at/moment.ts';
import { inspecting } from '../../../debug/inspect/inspecting.ts';
import type { InspectionStatus } from '../../../debug/inspect/messages.ts';
import type { PerformListeners } from '../../../run/perform/perform-test.ts';
import type { RecordedRun } from '../../../store/recorded-run.ts';
import { choose } from '../../flags/choose.ts';
import type { ReplayFlags } from '../../flags/flags.ts';
import type { Terminal } from '../../terminal/terminal.ts';

/** The default debugger address, the same as Node's. */
const DEFAULT_ADDRESS = { host: '127.0.0.1', port: 9229 };

/** A run that waits for a debugger. */
export interface InspectedReplay {
  readonly listeners: Partial<PerformListeners>;
  /** Returns the error to report instead of `error`, if the debugger ended the run. */
  explain?(error: unknown): unknown;
  /** Whether `end` has something to show although the servers do not start. */
  readonly showsFailedStart?: boolean;
  /** After the run, explains why the debugger never stopped, if it did not. */
  end(): void | Promise<void>;
}

/** Sets up `--inspect`, or returns undefined without the flag. Throws a `UsageError` if the run cannot be debugged. */
export async function inspector(
  resolved: ResolvedSpec,
  recorded: RecordedRun | undefined,
  { inspect, at, node }: ReplayFlags,
  terminal: Terminal,
): Promise<InspectedReplay | undefined> {
  if (inspect === undefined) return undefined;
  const { spec } = resolved;
  if (resolved.kind === 'system' && spec.world !== 'sim')
    throw new UsageError(
      `--inspect: the programs of ${inQuotes(spec.system)} are real processes, and only simulated ones can be stepped through; use --gdb, --core or --stacks`,
    );
  if (node !== undefined && resolved.kind === 'system') choose(node, nodesOf(resolved), '--node');
  const address = addressIn(inspect === true ? '' : inspect);
  const moment =
    at === undefined ? 0 : await readMoment(at, '--at', () => judgedRun(resolved, recorded), 'begun');
  const inspection = {
    ...address,
    title: resolved.kind === 'function' ? `${spec.system}: ${spec.workload}` : spec.system,
    url: pathToFileURL(resolve(spec.system)).href,
    node,
    stops: at !== undefined || node !== undefined,
  };
  const warn = (text: string) => terminal.err(terminal.paintErr.yellow(text));
  let lastEvent: InspectionStatus | undefined;
  let hasStopped = false;
  return {
    listeners: inspecting(moment, inspection, (event) => {
      lastEvent = event;
      hasStopped ||= event === 'stopped';
      if (event !== 'stopped') terminal.err(textOf(event, moment, resolved));
    }),
    end() {
      if (lastEvent === undefined)
        warn(`the run ended before ${inSeconds(moment)}, so it did not wait for a debugger`);
      else if (inspection.stops && lastEvent === 'attached' && !hasStopped)
        warn(
          `the run didn't stop: none of your code ran on ${node ?? 'any host'} from ${inSeconds(moment)} on`,
        );
    },
  };
}

/** Parses `[host:]port` or a bare host, as Node does. */
export function addressIn(text: string): typeof DEFAULT_ADDRESS {
  const match = /^()(\d+)$/.exec(text) ?? /^(\[.*\]|[^:]*)(?::(\d+))?$/.exec(text);
  const [, host = '', port = DEFAULT_ADDRESS.port] = match ?? [];
  if (match === null || Number(port) > 65_535)
    throw new UsageError(`--inspect: ${inQuotes(text)} is not an address; write [host:]port, as in 9230`);
  return { host: host.replace(/^\[(.*)\]$/, '$1') || DEFAULT_ADDRESS.host, port: Number(port) };
}

function textOf(
  event: Exclude<InspectionStatus, 'stopped'>,
  moment: Nanos,
  { kind, spec }: ResolvedSpec,
): string {
  if (event === 'attached') return 'Debugger attached.';
  if (event === 'detached') return 'Debugger detached; the run continues without it.';
  const { listening } = event;
  const port = listening.slice(listening.lastIndexOf(':') + 1);
  const realNames = kind === 'function' ? realPrograms(spec) : '';
  return [
    `Debugger listening on ${listening}; until one attaches, the run is paused at ${inSeconds(moment)}`,
    `  Chrome    open chrome://inspect${port === String(DEFAULT_ADDRESS.port) ? '' : `, and add port ${port} under "Configure"`}`,
    `  VS Code   attach with { "type": "node", "request": "attach", "port": ${port} } in .vscode/launch.json`,
    `  WebStorm  run a configuration "Attach to Node.js/Chrome" with port ${port}`,
    ...(realNames === '' ? [] : [`  ${realNames} can't be stepped through: real processes`]),
  ].join('\n');
}

/** Names the programs of a function test that are not simulated. Returns an empty string if all are simulated. */
function realPrograms({ world, traced }: ResolvedSpec['spec']): string {
  if (world !== 'sim') return 'programs on the hosts of this test';
  return Array.isArray(traced) ? traced.join(', ') : '';
}
