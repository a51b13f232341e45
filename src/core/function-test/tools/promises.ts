import { inspect } from 'node:util';
import { propertyOf } from '../../errors/property-of.ts';
import type { Backend } from './backend.ts';
import { isAssertion, isViolation, messageOf, messagesOf } from './errors.ts';
import { rejectUnknownOptions, validated } from './options.ts';
import type { EventuallyOptions, TestTools, Time } from './test-tools.ts';
import { timeOf } from './time.ts';

/** The kinds of invariant: true at every moment, true at the end, or true in at least one of many runs. */
type Kind = 'always' | 'eventually' | 'sometimes';

/** The condition of an invariant, which is evaluated repeatedly. */
type Condition = () => boolean | Promise<boolean>;

/** The interval between evaluations of a condition, and the timeout of one evaluation. */
const POLL_INTERVAL: Time = '100 ms';
const CONDITION_TIMEOUT: Time = '5 s';

/** The active `always` checks. They repeat until the test ends, and then run one last time. */
const watched = new Set<(isLast?: boolean) => Promise<void>>();

/** Evaluates each `always` condition one last time. */
export async function lastChecks(): Promise<void> {
  const checks = [...watched];
  stopWatching();
  for (const check of checks) await check(true);
}

/** Stops all checks, so that a failed test's checks do not continue into the next test in this process. */
export function stopWatching(): void {
  watched.clear();
}

/** The sleep functions that polling uses. */
interface Pauses {
  sleep(time: Time): Promise<void>;
  /** Waits without keeping the process alive. */
  rest(time: Time): Promise<void>;
}

/** Creates the tools `always`, `eventually` and `sometimes`. `activeFaults` holds the calls of `faults(...)` in progress. */
export function createInvariantTools(
  backend: Pick<Backend, 'note' | 'raise' | 'withdraw' | 'unanswered' | 'blindSpot' | 'verified' | 'misuse'>,
  { sleep, rest: sleepUnref }: Pauses,
  activeFaults: ReadonlySet<Promise<void>>,
): Pick<TestTools, 'always' | 'eventually' | 'sometimes'> {
  /** Results that are already in the history. Each combination of invariant and result is recorded only once. */
  const recorded = new Set<string>();
  /** The time (ms) at which each invariant last held. */
  const lastHeld = new Map<string, number>();
  /** The highest closeness that each `sometimes` has reached. */
  const closest = new Map<string, number>();
  const record = (kind: Kind, name: string, held: boolean, callSite: Error, details?: unknown) => {
    if (isFirst(kind, name, held)) note(kind, name, held, callSite, details);
  };
  /** Registers a result, and returns whether it is new. Only a new result needs a stack trace, which is expensive to capture. */
  const isFirst = (kind: Kind, name: string, held: boolean): boolean => {
    const key = `${kind} ${name} ${held}`;
    if (kind !== 'sometimes') backend.verified(`${kind} ${name}`);
    if (kind === 'always' && held) lastHeld.set(name, performance.now());
    if (recorded.has(key)) return false;
    recorded.add(key);
    return true;
  };
  const note = (kind: Kind, name: string, held: boolean, callSite: Error, details?: unknown) => {
    const heldAt = lastHeld.get(name);
    backend.note(
      'promise',
      {
        promise: kind,
        name,
        held,
        ...(details !== undefined && { details: shown(details) }),
        ...(!held && heldAt !== undefined && { heldBefore: Math.round((performance.now() - heldAt) * 1e6) }),
      },
      callSite,
    );
  };

  /** Evaluates an invariant's condition. `onLate` receives a result that arrives after the timeout. */
  async function evaluate(
    kind: Kind,
    name: string,
    holds: Condition,
    onLate?: (result: ConditionResult) => void,
  ): Promise<ConditionResult> {
    let isLate = false;
    const timeout = sleepUnref(CONDITION_TIMEOUT).then((): ConditionResult => {
      isLate = true;
      return { why: `no answer within ${CONDITION_TIMEOUT}` };
    });
    const runCondition = async (): Promise<ConditionResult> => {
      let result: ConditionResult;
      try {
        result = { holds: requireBoolean(kind, name, await holds()) };
      } catch (error) {
        result = resultOfError(kind, error);
      }
      if (isLate) onLate?.(result);
      return result;
    };
    return Promise.race([runCondition(), timeout]);
  }

  /** Interprets an error thrown by an invariant's condition. Rethrows it if it indicates a bug in the test. */
  function resultOfError(kind: Kind, error: unknown): ConditionResult {
    if (isAssertion(error) || isViolation(error)) {
      backend.withdraw(error);
      return { holds: false, why: messageOf(error) };
    }
    // `eventually` tolerates a `TypeError`: while it waits, a response may lack the fields that its condition reads.
    const isFatal = kind === 'always' || propertyOf(error, 'name') === 'ReferenceError';
    if (error instanceof NotBoolean || (isFatal && backend.raise(error, 'always'))) throw error;
    if (kind === 'always') backend.raise(error, 'ignored');
    else backend.withdraw(error);
    return { why: messagesOf(error) };
  }

  /** Adds the details of a failed `eventually` to the last error of its condition. They must not keep the failure from being recorded. */
  async function withDetails(why: unknown, details: unknown): Promise<unknown> {
    if (details === undefined) return why;
    const evaluated = (async () => (typeof details === 'function' ? details() : details))();
    const value = await Promise.race([
      evaluated.catch((error: unknown) => `the details threw ${messagesOf(error)}`),
      sleepUnref(CONDITION_TIMEOUT).then(() => `no details within ${CONDITION_TIMEOUT}`),
    ]);
    return joined(why, value);
  }

  function watch(name: string, holds: Condition, callSite: Error, details: unknown): void {
    const recordResult = (held: boolean, why: unknown) => {
      if (!isFirst('always', name, held)) return;
      const hasDetails = !held && details !== undefined;
      note('always', name, held, callSite, hasDetails ? joined(why, currentDetails(details)) : why);
    };
    const check = async (isLast = false) => {
      // A result that arrives after the timeout still counts if it is false.
      const onResult = (result: ConditionResult) => {
        if ('holds' in result && !result.holds) recordResult(false, result.why);
      };
      const result = await evaluate('always', name, holds, onResult);
      if ('holds' in result) recordResult(result.holds, result.why);
      else if (!lastHeld.has(name)) backend.unanswered(name, String(result.why));
      else if (isLast)
        backend.blindSpot(
          `unanswered-invariant:${name}`,
          `the condition of "${name}" threw or timed out at the end of the test: ${result.why}`,
        );
    };
    watched.add(check);
    const checkAll = async () => {
      while (watched.has(check)) {
        await check();
        await sleepUnref(POLL_INTERVAL);
      }
    };
    void checkAll();
  }

  return {
    always(name: string, holds: boolean | Condition, details?: unknown) {
      if (typeof holds === 'function') return watch(name, holds, new Error(), details);
      const held = requireBoolean('always', name, holds);
      if (isFirst('always', name, held)) note('always', name, held, new Error(), holds ? undefined : details);
    },
    sometimes(name, ...args) {
      const held = args.length === 0 || requireBoolean('sometimes', name, args[0]);
      const [, closeness] = args;
      if (held || closeness === undefined || !Number.isFinite(closeness))
        return isFirst('sometimes', name, held) ? note('sometimes', name, held, new Error()) : undefined;
      const level = levelOf(closeness);
      if (level <= (closest.get(name) ?? Number.NEGATIVE_INFINITY)) return;
      closest.set(name, level);
      backend.note('promise', { promise: 'sometimes', name, held, closeness: level }, new Error());
    },
    async eventually(name, holds, options: EventuallyOptions = {}) {
      validated(backend.misuse, () =>
        rejectUnknownOptions('eventually(...)', options, ['within', 'details'], { timeout: 'use within' }),
      );
      const { within = '10 s', details } = options;
      const callSite = new Error();
      if (typeof holds !== 'function')
        throw new TypeError(
          `eventually('${name}', holds) needs a function that is asked until it answers true`,
        );
      const hadFaults = activeFaults.size > 0;
      await Promise.all(activeFaults);
      // Check again, because in `Promise.all([eventually(...), faults(...)])` the faults begin after this call.
      if (!hadFaults && activeFaults.size > 0) await Promise.all(activeFaults);
      const deadline = performance.now() + timeOf(within);
      for (;;) {
        const result = await evaluate('eventually', name, holds);
        if ('holds' in result && result.holds) return record('eventually', name, true, callSite);
        if (performance.now() >= deadline)
          return record('eventually', name, false, callSite, await withDetails(result.why, details));
        await sleep(POLL_INTERVAL);
      }
    },
  };
}

function joined(why: unknown, details: unknown): unknown {
  return why === undefined ? details : `${shown(why)}\n${shown(details)}`;
}

/** Evaluates the details of a violation without waiting, since the test could end before the violation is recorded. */
function currentDetails(details: unknown): unknown {
  try {
    return typeof details === 'function' ? details() : details;
  } catch (error) {
    return `the details threw ${messagesOf(error)}`;
  }
}

/** Rounds a closeness to two significant digits, so that a slowly rising value produces few events. */
function levelOf(closeness: number): number {
  return Number(closeness.toPrecision(2));
}

/** The result of a condition. `holds` is absent after an error or a timeout, which a fault may have caused. */
type ConditionResult = { readonly holds: boolean; readonly why?: unknown } | { readonly why: unknown };

/** Formats the details of an invariant as text. */
export function shown(details: unknown): string {
  if (typeof details === 'string') return details;
  try {
    return inspect(details, { breakLength: Number.POSITIVE_INFINITY });
  } catch {
    return `${typeof details} that can't be shown`;
  }
}

/** The error for a condition that is neither true nor false. */
class NotBoolean extends TypeError {}

/** Rejects a non-boolean result, for example from a condition that lacks a `return`. */
function requireBoolean(kind: Kind, name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value;
  throw new NotBoolean(
    `${kind}('${name}', ...) needs true or false; got ${value === null ? 'null' : typeof value}`,
  );
}

/** Matches calls that name an invariant with a string literal. */
const INVARIANT_CALL =
  /\b(always|eventually|sometimes)\(\s*(?:'((?:[^'\\\n]|\\.)+)'|"((?:[^"\\\n]|\\.)+)"|`([^`$\\]+)`)/g;

/** Declares the invariants that appear in source code, so that Momus can report an invariant that no run reaches. */
export function declareInvariants(backend: Backend, text: string): void {
  for (const [, promise, ...quoted] of text.matchAll(INVARIANT_CALL)) {
    const name = unescaped(quoted.find((match) => match !== undefined)!);
    backend.note('promise', { promise, name });
  }
}

const ESCAPES: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  b: '\b',
  f: '\f',
  v: '\v',
  0: '\0',
};

/** Decodes the escape sequences of a JavaScript string literal. */
function unescaped(code: string): string {
  return code.replace(
    /\\(?:u\{([\da-f]+)\}|u([\da-f]{4})|x([\da-f]{2})|(.))/gi,
    (_, point?: string, unit?: string, byte?: string, other = '') => {
      const hex = point ?? unit ?? byte;
      if (hex === undefined) return ESCAPES[other] ?? other;
      return String.fromCodePoint(Math.min(Number.parseInt(hex, 16), 0x10ffff));
    },
  );
}
