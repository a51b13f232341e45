import type { Backend } from './backend.ts';
import { MisuseError, rejectUnknownOptions, validated } from './options.ts';
import type { Client, ClientsOptions, RecordOptions, TestTools, Time } from './test-tools.ts';
import { timeOf } from './time.ts';

/** Default rate of all clients together, in operations per second. */
const DEFAULT_RATE = 100;

/** Default time after which a client stops waiting for a response, and the operation's outcome is unknown. */
const DEFAULT_TIMEOUT: Time = '5 s';

/** Maximum number of clients in one call. `--concurrency` has the same limit. */
const MAX_CLIENTS = 10_000;

const OPTIONS = ['rate', 'for', 'operations', 'on', 'timeout', 'fails'] satisfies (keyof ClientsOptions)[];

/** Suggestions for option names that load generators use. */
const SUGGESTIONS = { duration: 'use for', time: 'use for', ops: 'use operations', count: 'use operations' };

/** The history event for a test that ended before its clients or faults did. */
export const UNFINISHED = 'test/unfinished';

/** The calls of `clients` in progress, with their end times. */
const activeCalls = new Set<{ readonly ends: number }>();

/** Whether any clients would run for more than another second, which means that the test did not await them. */
export function hasUnawaitedClients(): boolean {
  if (activeCalls.size === 0) return false;
  const soon = performance.now() + 1000;
  return [...activeCalls].some(({ ends }) => ends > soon);
}

/** Creates the `clients` tool. `createRandom` builds a `random` tool from a source of numbers in [0, 1). */
export function createClients(
  backend: Backend,
  tools: Omit<TestTools, 'clients'>,
  createRandom: (source: () => number) => TestTools['random'],
  /** Collects the hosts that exist only for clients. */
  clientHosts: Set<string>,
  /** Whether the host of the calling code was killed. */
  isKilled: () => boolean,
): TestTools['clients'] {
  let clientCount = 0;
  return async (count, options, act) => {
    const {
      rate = DEFAULT_RATE,
      for: duration,
      operations,
      on,
      fails,
      timeout = DEFAULT_TIMEOUT,
    } = validated(backend.misuse, () => validateOptions(count, options, act));
    const stretch = backend.stretch?.() ?? 1;
    const end = performance.now() + stretch * timeOf(duration ?? (operations === undefined ? '10 s' : '1 h'));
    let remaining = stretch * (operations ?? Number.POSITIVE_INFINITY);
    let hasActed = false;
    const defaults: RecordOptions = { timeout, ...(fails && { fails }) };

    const runClient = async (name: string, hostName: string): Promise<void> => {
      backend.onClient?.(hostName);
      // Each client has its own random stream, so that its choices never depend on how long other clients take.
      const source = () => backend.random(name);
      const client: Client = {
        ...tools,
        client: name,
        random: createRandom(source),
        record: (f, value, action, overrides) =>
          tools.record(f, value, action, { ...defaults, ...overrides }),
      };
      let isOver = false;
      /** When the next operation is due, regardless of how long the last one took. Missed operations are skipped. */
      let due = performance.now();
      const session = async () => {
        for (;;) {
          const now = performance.now();
          due = Math.max(due + (2 * source() * count * 1e3) / rate, now);
          await tools.sleep(due - now);
          if (performance.now() >= end || remaining <= 0) break;
          remaining--;
          hasActed = true;
          try {
            await act(client);
          } catch (error) {
            // Report the error to the ledger, because only the first error of all clients reaches the test.
            if (!isKilled()) backend.raise(error, 'clients');
            throw error;
          }
        }
        isOver = true;
      };
      // A client that is killed with its host restarts as a new process in the history.
      while (!isOver) await tools.host(hostName).run(session);
    };

    const hosts = typeof on === 'string' ? [on] : on;
    const thisCall = { ends: end };
    activeCalls.add(thisCall);
    try {
      await Promise.all(
        Array.from({ length: count }, (_, i) => {
          const name = `client${++clientCount}`;
          if (hosts === undefined) clientHosts.add(name);
          return runClient(name, hosts?.[i % hosts.length] ?? name);
        }),
      );
    } finally {
      activeCalls.delete(thisCall);
    }
    if (hasActed) return;
    const unit =
      typeof duration === 'number'
        ? `; its option "for" is in milliseconds, so ${duration} means ${duration} ms`
        : '';
    backend.blindSpot('no-operations', `clients(...) ended before any client began an operation${unit}`);
  };
}

function validateOptions(count: number, options: ClientsOptions, act: unknown): ClientsOptions {
  if (!Number.isSafeInteger(count) || count < 1 || count > MAX_CLIENTS)
    throw new MisuseError(`clients(count, ...) needs a whole number from 1 to ${MAX_CLIENTS}; got ${count}`);
  if (typeof act !== 'function')
    throw new MisuseError('clients(count, { rate: 100 }, act) needs a function that performs one operation');
  rejectUnknownOptions('clients(...)', options, OPTIONS, SUGGESTIONS);
  const { rate = DEFAULT_RATE, operations = 1, on = ['any'] } = options;
  if (!(rate > 0))
    throw new MisuseError(
      `clients(...): rate must be a positive number of operations per second; got ${rate}`,
    );
  if (!Number.isSafeInteger(operations) || operations < 1)
    throw new MisuseError(`clients(...): operations must be a positive integer; got ${operations}`);
  if (on.length === 0) throw new MisuseError('clients(...): the option "on" must list at least one host');
  return options;
}
