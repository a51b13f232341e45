import { inspect } from 'node:util';
import { propertyOf } from '../../errors/property-of.ts';
import type { Backend } from './backend.ts';
import { isAssertion, isViolation, messageOf, messagesOf } from './errors.ts';
import { refuseUnknownOptions, validated } from './options.ts';
import type { EventuallyOptions, TestTools, Time } from './test-tools.ts';
import { timeOf } from './time.ts';

/** Kinds of promises that code makes about itself: for each moment, for the end, or for some run among many. */
type Kind = 'always' | 'eventually' | 'sometimes';

/** The condition of a promise, checked again and again. */
type Condition = () => boolean | Promise<boolean>;

/** Time between two checks of a condition, and the time after which an answer is late. */
const EVERY: Time = '100 ms';
const ANSWERED_WITHIN: Time = '5 s';

/** Checks of conditions that must always hold: they go on until the test ends, and are made once more then. */
const watched = new Set<(isLast?: boolean) => Promise<void>>();

/** Checks each condition of `always` for the last time. */
export async function lastChecks(): Promise<void> {
  const checks = [...watched];
  stopWatching();
  for (const check of checks) await check(true);
}

/** Stops all checks: the next test in this process must not go on with those of one that has failed. */
export function stopWatching(): void {
  watched.clear();
}

/** Two ways to wait. */
interface Pauses {
  sleep(time: Time): Promise<void>;
  /** Waits without keeping the process alive. */
  rest(time: Time): Promise<void>;
}

/** Creates the tools by which code makes promises about itself. `plans`: the calls of `faults(...)` that are under way. */
export function createPromises(
  backend: Pick<Backend, 'note' | 'raise' | 'withdraw' | 'unanswered' | 'blindSpot' | 'verified' | 'misuse'>,
  { sleep, rest }: Pauses,
  plans: ReadonlySet<Promise<void>>,
): Pick<TestTools, 'always' | 'eventually' | 'sometimes'> {
  /** Findings that the history has already: the first of each kind is enough. */
  const recorded = new Set<string>();
  /** When each promise was last found to hold, ms. */
  const lastHeld = new Map<string, number>();
  /** How close each `sometimes` has come. */
  const closest = new Map<string, number>();
  const record = (kind: Kind, name: string, held: boolean, place: Error, details?: unknown) => {
    if (isFirst(kind, name, held)) note(kind, name, held, place, details);
  };
  /** Registers a result. Only the first of its kind needs a stack trace, which is expensive to capture. */
  const isFirst = (kind: Kind, name: string, held: boolean): boolean => {
    const what = `${kind} ${name} ${held}`;
    if (kind !== 'sometimes') backend.verified();
    if (kind === 'always' && held) lastHeld.set(name, performance.now());
    if (recorded.has(what)) return false;
    recorded.add(what);
    return true;
  };
  const note = (kind: Kind, name: string, held: boolean, place: Error, details?: unknown) => {
    const heldAt = lastHeld.get(name);
    backend.note(
      'promise',
      {
        ...{ promise: kind, name, held },
        ...(details !== undefined && { details: shown(details) }),
        ...(!held && heldAt !== undefined && { heldBefore: Math.round((performance.now() - heldAt) * 1e6) }),
      },
      place,
    );
  };

  /** Calls the function of an invariant. `onLate` receives an answer that comes after the time limit. */
  async function ask(
    kind: Kind,
    name: string,
    holds: Condition,
    onLate?: (answer: Answer) => void,
  ): Promise<Answer> {
    let isLate = false;
    const late = rest(ANSWERED_WITHIN).then((): Answer => {
      isLate = true;
      return { why: `no answer within ${ANSWERED_WITHIN}` };
    });
    const asked = async (): Promise<Answer> => {
      let answer: Answer;
      try {
        answer = { holds: truth(kind, name, await holds()) };
      } catch (error) {
        answer = answerTo(kind, error);
      }
      if (isLate) onLate?.(answer);
      return answer;
    };
    return Promise.race([asked(), late]);
  }

  /** Interprets an error of the function of an invariant. Throws it again if it shows a bug in the test. */
  function answerTo(kind: Kind, error: unknown): Answer {
    if (isAssertion(error) || isViolation(error)) {
      backend.withdraw(error);
      return { holds: false, why: messageOf(error) };
    }
    // While `eventually` waits, a response may lack the fields that its function reads.
    const isFatal = kind === 'always' || propertyOf(error, 'name') === 'ReferenceError';
    if (error instanceof NotBoolean || (isFatal && backend.raise(error, 'always'))) throw error;
    if (kind === 'always') backend.raise(error, 'ignored');
    else backend.withdraw(error);
    return { why: messagesOf(error) };
  }

  function watch(name: string, holds: Condition, place: Error): void {
    const check = async (isLast = false) => {
      // An answer that comes too late to be waited for still counts if it is false.
      const onAnswer = (answer: Answer) => {
        if ('holds' in answer && !answer.holds) record('always', name, false, place, answer.why);
      };
      const answer = await ask('always', name, holds, onAnswer);
      if ('holds' in answer) record('always', name, answer.holds, place, answer.why);
      else if (!lastHeld.has(name)) backend.unanswered(name, String(answer.why));
      else if (isLast)
        backend.blindSpot(
          `unanswered-invariant:${name}`,
          `the function of "${name}" gave no answer at the end of the test: ${answer.why}`,
        );
    };
    watched.add(check);
    const checkAll = async () => {
      while (watched.has(check)) {
        await check();
        await rest(EVERY);
      }
    };
    void checkAll();
  }

  return {
    always(name: string, holds: boolean | Condition, details?: unknown) {
      if (typeof holds === 'function') return watch(name, holds, new Error());
      const held = truth('always', name, holds);
      if (isFirst('always', name, held)) note('always', name, held, new Error(), holds ? undefined : details);
    },
    sometimes(name, ...given) {
      const held = given.length === 0 || truth('sometimes', name, given[0]);
      const [, closeness] = given;
      if (held || closeness === undefined || !Number.isFinite(closeness))
        return isFirst('sometimes', name, held) ? note('sometimes', name, held, new Error()) : undefined;
      const level = levelOf(closeness);
      if (level <= (closest.get(name) ?? Number.NEGATIVE_INFINITY)) return;
      closest.set(name, level);
      backend.note('promise', { promise: 'sometimes', name, held, closeness: level }, new Error());
    },
    async eventually(name, holds, options: EventuallyOptions = {}) {
      validated(backend.misuse, () =>
        refuseUnknownOptions('eventually(...)', options, ['within'], { timeout: 'use within' }),
      );
      const { within = '10 s' } = options;
      const place = new Error();
      if (typeof holds !== 'function')
        throw new TypeError(
          `eventually('${name}', holds) needs a function that is asked until it answers true`,
        );
      const hadFaults = plans.size > 0;
      await Promise.all(plans);
      // In `Promise.all([eventually(...), faults(...)])` the faults begin after this call.
      if (!hadFaults && plans.size > 0) await Promise.all(plans);
      const until = performance.now() + timeOf(within);
      for (;;) {
        const answer = await ask('eventually', name, holds);
        if ('holds' in answer && answer.holds) return record('eventually', name, true, place);
        if (performance.now() >= until) return record('eventually', name, false, place, answer.why);
        await sleep(EVERY);
      }
    },
  };
}

/** A closeness to two digits, so that one which creeps up makes few events. */
function levelOf(closeness: number): number {
  return Number(closeness.toPrecision(2));
}

/** The answer of a condition. An error, as faults cause them, says nothing of the promise. */
type Answer = { readonly holds: boolean; readonly why?: unknown } | { readonly why: unknown };

/** Shows the details of a promise as text. */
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

/** Refuses anything but true and false: the condition of a function that forgets to return one would pass for one that holds. */
function truth(kind: Kind, name: string, value: unknown): boolean {
  if (typeof value === 'boolean') return value;
  throw new NotBoolean(
    `${kind}('${name}', ...) needs true or false; got ${value === null ? 'null' : typeof value}`,
  );
}

/** Calls in a source text that name a promise by a literal. */
const NAMED =
  /\b(always|eventually|sometimes)\(\s*(?:'((?:[^'\\\n]|\\.)+)'|"((?:[^"\\\n]|\\.)+)"|`([^`$\\]+)`)/g;

/** Records which promises stand in a source text, so that one to which no run ever comes is noticed. */
export function announcePromises(backend: Backend, text: string): void {
  for (const [, promise, ...quoted] of text.matchAll(NAMED)) {
    const name = unescaped(quoted.find((one) => one !== undefined)!);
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

/** Reads a string literal as JavaScript does. */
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
