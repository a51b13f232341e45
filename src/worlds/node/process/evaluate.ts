import type { Evaluated } from '../../sim/moments/halt.ts';
import type { Host } from '../machine/host.ts';
import { type Scope, scopesOf } from '../modules/scopes.ts';
import type { Untyped } from '../realm/internals.ts';
import type { Process } from './process.ts';

const UNDEFINED_VARIABLE = /^\S+ is not defined$/;

/**
 * Evaluates an expression in the simulated Node.js program on a host. It uses the scope of the main file, or of the
 * first user module that defines its variables. The expression may use `await`, which takes virtual time. Returns an
 * error message if the host runs no such program.
 */
export function evaluateOn(host: Host, expression: string, done: (result: Evaluated) => void): string | null {
  const process = [...host.running].find((running) => running.process?.alive)?.process;
  if (!process) return `${host.name} runs no simulated Node program at that moment`;
  host.at(host.now, () => void process.enter(() => evaluate(process, expression, done)));
  return null;
}

function evaluate({ realm }: Process, expression: string, done: (result: Evaluated) => void): void {
  const { inspect } = realm.requireBuiltin('internal/util/inspect');
  // The callbacks must belong to the realm, or they would run in the host's microtasks instead of the program's.
  const settle = realm.evaluate(
    '((answer, done, failed) => void answer.then((value) => done(value), (error) => failed(error)))',
  );
  const format = (value: Untyped) => (typeof value === 'string' ? value : inspect(value, { depth: 4 }));
  // Reverse the order, because the main file finishes last, after its imports.
  const scopes = [...scopesOf(realm.global).values()].reverse();
  const tryIn = ([scope = realm.evaluate, ...remainingScopes]: readonly Scope[]) =>
    settle(
      begin(scope, expression),
      (value: Untyped) => done({ text: format(value), isError: false }),
      (error: Untyped) => {
        if (
          remainingScopes.length > 0 &&
          error?.name === 'ReferenceError' &&
          UNDEFINED_VARIABLE.test(error.message)
        )
          tryIn(remainingScopes);
        else done({ text: error instanceof realm.global.Error ? `${error}` : format(error), isError: true });
      },
    );
  tryIn(scopes);
}

/** Starts evaluating `text` as an expression, or else as statements. Returns a promise of the realm. */
function begin(scope: Scope, text: string): Untyped {
  try {
    return scope(`(async () => (${text}\n))()`);
  } catch {
    const rejectWith = (error: Untyped) => scope('(async (error) => { throw error; })')(error);
    try {
      return scope(`(async () => { ${text}\n })()`);
    } catch (error) {
      return rejectWith(error);
    }
  }
}
