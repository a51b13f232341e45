import { stats } from '../checkers/any-run/stats.ts';
import { kafka as logs } from '../checkers/kafka/kafka.ts';
import { threadOf } from '../src/core/generator/context.ts';
import type { Generator, Planned } from '../src/core/generator/generator.ts';
import { timeLimit } from '../src/core/generator/limits.ts';
import { type Draft, operations } from '../src/core/generator/operations.ts';
import { delay } from '../src/core/generator/pace.ts';
import type { Rebinding } from '../src/core/generator/rebound.ts';
import { MILLISECOND } from '../src/core/world/nanos.ts';
import type { Parameters, ParameterValues } from '../src/core/world/parameters.ts';
import type { RandomStream } from '../src/core/world/random.ts';
import { FINAL_READS_TIMEOUT } from './shared/final-reads.ts';
import { Positions, polledNothing } from './shared/log-positions.ts';
import type { Workload, WorkloadOptions } from './shared/workload.ts';

const PARAMETERS = {
  logs: { type: 'integer', default: 4, min: 1, max: 10_000, about: 'logs that clients send to' },
  sends: { type: 'probability', default: 0.5, about: 'share of sends among the operations' },
  assigns: {
    type: 'probability',
    default: 0.05,
    about: 'how often a client switches to other logs and polls them from the start',
  },
  'max-length': {
    type: 'integer',
    default: 4,
    min: 1,
    max: 1_000,
    about: 'maximum sends and polls per transaction',
  },
} as const satisfies Parameters;

/** A step of an operation. It sends a value to a log, or polls logs, each from a given offset. */
type MicroOperation = readonly ['send', string, number] | readonly ['poll', Readonly<Record<string, number>>];

/**
 * Append-only logs (Jepsen's and Maelstrom's `kafka`). At the end, every log is polled to its end.
 *
 * - `assign` takes the logs that the client polls from now on.
 * - `send` takes `[["send", log, value]]` with a unique value, and returns `[["send", log, [offset, value]]]`.
 * - `poll` takes `[["poll", { log: offset }]]`, and returns `[["poll", { log: [[offset, value], ...] }]]` with the messages
 *   from each offset on, or a prefix of them.
 * - `txn`, if the system supports it, performs several sends and polls atomically.
 */
export const kafka: Workload = {
  name: 'kafka',
  about: 'clients append unique values to logs, and poll each log from their last offset',
  parameters: PARAMETERS,
  generator(options) {
    const { sends, assigns, 'max-length': maxLength } = valuesOf(options);
    const names = logNames(options);
    const positions = new Positions();
    const transactions = options.functions.includes('txn');
    let sent = 0;
    const send = (random: RandomStream): MicroOperation => ['send', random.pick(names), ++sent];
    const ops = operations(({ random }, thread): Draft => {
      const position = positions.of(thread);
      if (position === undefined || random.chance(assigns))
        return { f: 'assign', value: randomSubset(names, random) };
      const poll: MicroOperation = ['poll', position];
      if (transactions && random.chance(0.5)) {
        // At most one poll, since a second would not know its start offset. It precedes the sends, which it must not see.
        const polls = random.chance(1 - sends) ? [poll] : [];
        const length = random.between(1, maxLength);
        return { f: 'txn', value: [...polls, ...Array.from({ length }, () => send(random))] };
      }
      return random.chance(sends) ? { f: 'send', value: [send(random)] } : { f: 'poll', value: [poll] };
    });
    return { next: ops.next, observe: (event, context) => positions.observe(event, context) };
  },
  rebinding: continuingPolls,
  finale: (options) => pollToTheEnd(logNames(options)),
  checkers: () => [logs(), stats()],
};

function valuesOf({ parameters }: WorkloadOptions): ParameterValues<typeof PARAMETERS> {
  return parameters as ParameterValues<typeof PARAMETERS>;
}

function logNames(options: WorkloadOptions): string[] {
  return Array.from({ length: valuesOf(options).logs }, (_, i) => `log${i}`);
}

/** Returns a random non-empty subset of the logs. */
function randomSubset(names: readonly string[], random: RandomStream): readonly string[] {
  const subset = names.filter(() => random.chance(0.5));
  return subset.length > 0 ? subset : [random.pick(names)];
}

/** Makes each poll of a script continue where its client's previous poll ended, and assigns the logs that the client lacks. */
function continuingPolls(): Rebinding {
  const positions = new Positions();
  const stepsOf = ({ f, value }: Planned): readonly MicroOperation[] =>
    f !== 'assign' && Array.isArray(value) ? value : [];
  const logsOf = (step: MicroOperation): string[] => (step[0] === 'poll' ? Object.keys(step[1] ?? {}) : []);
  const isAssigned = (op: Planned): boolean =>
    stepsOf(op)
      .flatMap(logsOf)
      .every((log) => positions.of(op.thread)?.[log] !== undefined);
  return {
    prepare: (op) =>
      isAssigned(op) ? undefined : { ...op, f: 'assign', value: [...new Set(stepsOf(op).flatMap(logsOf))] },
    rebind(op) {
      if (!isAssigned(op)) return undefined;
      const continued = (step: MicroOperation): MicroOperation => {
        const offsets = logsOf(step).map((log) => [log, positions.of(op.thread)![log]]);
        return offsets.length === 0 ? step : ['poll', Object.fromEntries(offsets)];
      };
      return stepsOf(op).length === 0 ? op : { ...op, value: stepsOf(op).map(continued) };
    },
    observe: (event, context) => positions.observe(event, context),
  };
}

/** Delay between the final polls, so that an unavailable system is not polled endlessly at one instant. */
const POLL_DELAY = 10 * MILLISECOND;

/** Polls all logs from the beginning, until one client's poll returns nothing. */
function pollToTheEnd(names: readonly string[]): Generator {
  const positions = new Positions();
  const polls = delay(
    POLL_DELAY,
    operations((_, thread): Draft => {
      const position = positions.of(thread);
      return position === undefined
        ? { f: 'assign', value: names }
        : { f: 'poll', value: [['poll', position]] };
    }),
  );
  let begun = false;
  let ended = false;
  return timeLimit(FINAL_READS_TIMEOUT, {
    next(context) {
      begun = true;
      return ended ? 'done' : polls.next(context);
    },
    observe(event, context) {
      if (!begun) return;
      const isAssigned = positions.of(threadOf(event.process, context.concurrency)) !== undefined;
      ended ||= isAssigned && polledNothing(event);
      positions.observe(event, context);
    },
  });
}
