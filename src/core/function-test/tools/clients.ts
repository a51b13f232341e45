import type { Backend } from './backend.ts';
import { MisuseError, refuseUnknownOptions, validated } from './options.ts';
import type { Client, ClientsOptions, RecordOptions, TestTools, Time } from './test-tools.ts';
import { timeOf } from './time.ts';

/** Operations a second of all clients together, unless the test says otherwise. */
const RATE = 100;

/** Time after which a client goes on without the answer to its operation, whose outcome is unknown then. */
const PATIENCE: Time = '5 s';

/** Limit for the clients of one call, as for `--concurrency`. */
const MAX_CLIENTS = 10_000;

const OPTIONS = ['rate', 'for', 'operations', 'on', 'timeout', 'fails'] satisfies (keyof ClientsOptions)[];

/** Advice for the names that load generators use. */
const INSTEAD = { duration: 'use for', time: 'use for', ops: 'use operations', count: 'use operations' };

/** The event of the history for a test that ended before something that it had begun. */
export const UNFINISHED = 'test/unfinished';

/** Calls of `clients` under way, with the times at which they end. */
const underWay = new Set<{ readonly ends: number }>();

/** Says whether clients would go on for a second or more, since the test has not awaited them. */
export function areClientsLeft(): boolean {
  if (underWay.size === 0) return false;
  const soon = performance.now() + 1000;
  return [...underWay].some(({ ends }) => ends > soon);
}

/** Creates the tool `clients`. `drawing` makes a tool `random` from a source of numbers in [0, 1). */
export function createClients(
  backend: Backend,
  tools: Omit<TestTools, 'clients'>,
  drawing: (source: () => number) => TestTools['random'],
  /** Collects the hosts that exist only for clients. */
  homes: Set<string>,
  /** Whether the host of the calling code was killed. */
  isKilled: () => boolean,
): TestTools['clients'] {
  let made = 0;
  return async (count, options, act) => {
    const {
      rate = RATE,
      for: lasts,
      operations,
      on,
      fails,
      timeout = PATIENCE,
    } = validated(backend.misuse, () => read(count, options, act));
    const end = performance.now() + timeOf(lasts ?? (operations === undefined ? '10 s' : '1 h'));
    let left = operations ?? Number.POSITIVE_INFINITY;
    let hasActed = false;
    const given: RecordOptions = { timeout, ...(fails && { fails }) };

    const live = async (name: string, home: string): Promise<void> => {
      // Each client draws from a stream of its own, so that its actions never depend on how long others take.
      const source = () => backend.random(name);
      const client: Client = {
        ...tools,
        client: name,
        random: drawing(source),
        record: (f, value, does, more) => tools.record(f, value, does, { ...given, ...more }),
      };
      let isOver = false;
      /** When its next operation is due, however long the last one took. Operations that it has missed by then are left out. */
      let due = performance.now();
      const session = async () => {
        for (;;) {
          const now = performance.now();
          due = Math.max(due + (2 * source() * count * 1e3) / rate, now);
          await tools.sleep(due - now);
          if (performance.now() >= end || left <= 0) break;
          left--;
          hasActed = true;
          try {
            await act(client);
          } catch (error) {
            // Only the first error of all clients reaches the test.
            if (!isKilled()) backend.raise(error, 'clients');
            throw error;
          }
        }
        isOver = true;
      };
      // A client that is killed with its host begins anew, as another process of the history.
      while (!isOver) await tools.host(home).run(session);
    };

    const places = typeof on === 'string' ? [on] : on;
    const mine = { ends: end };
    underWay.add(mine);
    try {
      await Promise.all(
        Array.from({ length: count }, (_, i) => {
          const name = `client${++made}`;
          if (places === undefined) homes.add(name);
          return live(name, places?.[i % places.length] ?? name);
        }),
      );
    } finally {
      underWay.delete(mine);
    }
    if (hasActed) return;
    const unit = typeof lasts === 'number' ? ` (for: ${lasts} means ${lasts} ms)` : '';
    backend.blindSpot('no-operations', `clients(...) ended before any client began an operation${unit}`);
  };
}

function read(count: number, options: ClientsOptions, act: unknown): ClientsOptions {
  if (!Number.isSafeInteger(count) || count < 1 || count > MAX_CLIENTS)
    throw new MisuseError(`clients(count, ...) needs a whole number from 1 to ${MAX_CLIENTS}; got ${count}`);
  if (typeof act !== 'function')
    throw new MisuseError('clients(count, { rate: 100 }, act) needs a function that does one operation');
  refuseUnknownOptions('clients(...)', options, OPTIONS, INSTEAD);
  const { rate = RATE, operations = 1, on = ['any'] } = options;
  if (!(rate > 0)) throw new MisuseError(`clients: rate is operations a second, more than 0; got ${rate}`);
  if (!Number.isSafeInteger(operations) || operations < 1)
    throw new MisuseError(`clients: operations is a whole number from 1 on; got ${operations}`);
  if (on.length === 0) throw new MisuseError('clients: on names no host');
  return options;
}
