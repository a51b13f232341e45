import { HistoryBuilder } from '../../../histories/builder.ts';
import type { History } from '../../../histories/history.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import { InvariantError } from '../../core/faults/invariant.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { Nanos } from '../../core/world/nanos.ts';
import { performTest } from '../../run/perform/perform-test.ts';
import { type Difference, differenceBefore } from '../../run/stored-runs/compare-runs.ts';
import { whyNoVirtualTime } from '../../worlds/traced/support.ts';
import type { FromPast, PastEnd, PastTask } from './messages.ts';

const MODULE = new URL('./at-halt.js', import.meta.url).href;

export interface PastOptions {
  readonly at: Nanos;
  readonly task: PastTask;
  /** The history of the stored run, or undefined if none was stored. */
  readonly recorded: History | undefined;
}

export interface PastListener {
  /** Called when the replay reaches the moment. `difference` is set if it diverged: the program changed or is nondeterministic. */
  onReached(difference: Difference | undefined): void;
  onNote(text: string): void;
  onOutput(stream: 'stdout' | 'stderr', text: string): void;
  /** Supplies input to a program that waits for it. Resolves to null at the end of input. */
  onInput(host: string, now: Nanos): Promise<string | null>;
}

/** Enables tracing where supported, so that a simulated host can run any local program. The run's own programs are unaffected. */
async function withTracing(resolved: ResolvedSpec): Promise<ResolvedSpec> {
  const { spec } = resolved;
  if (resolved.kind !== 'function' || spec.world !== 'sim' || spec.traced !== undefined) return resolved;
  return (await whyNoVirtualTime()) === undefined ? { ...resolved, spec: { ...spec, traced: [] } } : resolved;
}

/**
 * Replays a run up to a moment, then runs a command or evaluates an expression on one of its hosts. The rest of the
 * world keeps running, without new faults. Nothing is stored. Throws a `UsageError` if there is no such moment or host.
 */
export async function enterPast(
  resolved: ResolvedSpec,
  { at, task, recorded }: PastOptions,
  listener: PastListener,
): Promise<PastEnd> {
  let builder = new HistoryBuilder();
  let end: PastEnd | undefined;
  let refused: string | undefined;
  const onMessage = async (message: FromPast, respond: (reply: unknown) => void) => {
    // Leaving the run kills its remaining commands, which is not part of the result.
    if (end !== undefined) return;
    switch (message.what) {
      case 'reached':
        listener.onReached(recorded && differenceBefore(at, recorded, builder.build()));
        return respond(null);
      case 'note':
        return listener.onNote(message.text);
      case 'output':
        return listener.onOutput(message.stream, message.text);
      case 'input':
        return respond(await listener.onInput(message.host, message.now));
      case 'refused':
        refused = message.why;
        return;
      case 'ended':
        end = message;
    }
  };
  try {
    await performTest(await withTracing(resolved), {
      halt: { at, module: MODULE, task, evaluates: task.expression !== undefined },
      onMessage: (message, reply) => void onMessage(message as FromPast, reply),
      onEvent: (event) => void builder.append(event),
      onRestart: () => {
        builder = new HistoryBuilder();
      },
    });
  } catch (error) {
    if (error instanceof InvariantError) throw error;
    if (refused !== undefined) throw new UsageError(refused);
    if (end === undefined) throw error;
  }
  if (end === undefined) throw new UsageError('the run ended before that moment; choose an earlier time');
  return end;
}
