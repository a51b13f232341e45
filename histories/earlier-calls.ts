import { HistoryBuilder } from './builder.ts';
import type { EarlierCall } from './calls.ts';
import type { History } from './history.ts';
import { INVOKE } from './op.ts';

/**
 * Adds invocations, at the very start, for the calls that were made before the history begins. Without them, a read of a value
 * that such a call wrote would look like a read of a value that was never written. Calls without an argument are skipped:
 * they wrote nothing, and their result may be older than the history.
 */
export function withEarlierCalls(history: History, earlier: readonly EarlierCall[]): History {
  const builder = new HistoryBuilder();
  const time = history.time[0]!;
  for (const { end } of earlier) {
    const { index, error, ...completion } = history.op(end);
    if (hasArgument(history, end)) builder.append({ ...completion, type: 'invoke', time }, index);
  }
  for (const { index, ...event } of history) builder.append(event, index);
  return builder.build();
}

/** Whether a completion's function takes an argument, judging by its first invocation. Returns true if the function is never invoked. */
function hasArgument(history: History, end: number): boolean {
  const firstInvocation = history.f.findIndex((f, i) => f === history.f[end] && history.type[i] === INVOKE);
  return firstInvocation < 0 || history.value(firstInvocation) !== null;
}
