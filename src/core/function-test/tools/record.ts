import type { Backend } from './backend.ts';
import { isRefused, isViolation, reasonOf } from './errors.ts';
import { refuseUnknownOptions, validated } from './options.ts';
import type { RecordOptions, TestTools, Time } from './test-tools.ts';
import { timeOf } from './time.ts';
import { withTrick } from './tricks.ts';

/** The code that calls `record`. */
interface Caller {
  /** Says whether its host was killed, so that it goes no further. */
  isKilled(): boolean;
  /** Begins to count how often each host sends something. Returns what reads the count of its own. */
  countSent(): () => number;
}

const OPTIONS: readonly string[] = ['key', 'fails', 'timeout'] satisfies readonly (keyof RecordOptions)[];

/** Creates the tool `record`. Whatever the function of an operation does, the end of the operation is recorded. */
export function createRecord(
  backend: Pick<Backend, 'begin' | 'end' | 'raise' | 'misuse' | 'trickFor'>,
  { isKilled, countSent }: Caller,
): TestTools['record'] {
  let sent: (() => number) | undefined;

  return async <V, R>(
    f: string,
    value: V,
    act: (value: V) => R | Promise<R>,
    options: RecordOptions = {},
  ): Promise<Awaited<R> | undefined> => {
    validated(backend.misuse, () => refuseUnknownOptions('record(...)', options, OPTIONS));
    const { key, fails, timeout } = options;
    if (typeof f !== 'string')
      throw new TypeError(`record(f, value, act) needs the name of the operation first; got ${typeof f}`);
    if (typeof act !== 'function')
      throw new TypeError(`record('${f}', value, act) needs a function that does it; got ${typeof act}`);
    const most = timeout === undefined ? undefined : timeOf(timeout);
    if (isKilled()) return never();
    sent ??= countSent();
    const before = sent();
    // An earlier request of the operation may have done something.
    const isWithoutEffect = fails ?? ((error: unknown) => isRefused(error) && sent!() === before);
    const operation = backend.begin({ f, value, key });
    const isBug = (error: unknown) => !isKilled() && (isViolation(error) || backend.raise(error, 'record'));
    const run = withTrick(act, backend.trickFor(operation));
    let answer: Awaited<R>;
    try {
      answer = await (most === undefined ? run(value) : inTime(most, timeout!, () => run(value), isBug));
    } catch (error) {
      if (isKilled()) return never();
      const isFatal = isBug(error);
      let type: 'fail' | 'info' = 'info';
      try {
        const without = isWithoutEffect(error);
        if (without instanceof Promise ? await without : without) type = 'fail';
      } finally {
        backend.end(operation, { type, error: reasonOf(error) });
      }
      if (isFatal) throw error;
      if (type === 'info') backend.raise(error, 'ignored');
      return undefined;
    }
    if (isKilled()) return never();
    backend.end(operation, { type: 'ok', value: answer });
    return answer;
  };
}

/** Rejects when `act` takes longer, which goes on all the same. `onLate` receives an error that it throws after that. */
function inTime<R>(
  most: number,
  named: Time,
  act: () => R | Promise<R>,
  onLate: (error: unknown) => void,
): Promise<R> {
  return new Promise((resolve, reject) => {
    let fail: (error: unknown) => void = reject;
    const late = () => {
      reject(new Error(`no answer within ${named}`));
      fail = onLate;
    };
    const timer = setTimeout(late, most);
    const over = () => clearTimeout(timer);
    new Promise<R>((answer) => answer(act())).finally(over).then(resolve, (error) => fail(error));
  });
}

/** Never settles: a program that was killed goes no further. */
function never(): Promise<never> {
  return new Promise(() => {});
}
