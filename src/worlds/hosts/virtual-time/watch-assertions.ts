import { isThrownByUser } from '../../../core/ledger/classify.ts';
import type { LastFault } from '../../../core/ledger/last-fault.ts';
import type { Process } from '../../node/process/process.ts';

/**
 * Reports the user's calls of `assert.method(...)` in a simulated process that has loaded `node:assert`. The methods
 * become getters, because a wrapper would add a frame to the stack from which Node and Momus locate a failed assertion.
 */
export function watchAssertions({ realm }: Process, lastFault: LastFault): void {
  const { BuiltinModule } = realm.requireBuiltin('internal/bootstrap/realm');
  const { loaded, exports: assert } = BuiltinModule.map.get('assert');
  if (!loaded) return;
  for (const methods of [assert, assert.strict])
    for (const name of Object.keys(methods).filter((key) => /^(?!strict$)[a-z]/.test(key))) {
      let method: unknown = methods[name];
      const get = () => {
        // Count only the user's calls, because Node's own `fetch` and packages use assertions too.
        const { unchecked, hasVerified, hasAssertion } = lastFault;
        const isWanted = unchecked !== undefined || !hasVerified || !hasAssertion;
        if (isWanted && isThrownByUser(callerOf(get))) lastFault.onAssertion();
        return method;
      };
      const set = (replacement: unknown) => {
        method = replacement;
      };
      Object.defineProperty(methods, name, { get, set, enumerable: true, configurable: true });
    }
}

/** Returns an object with the stack of the code that called `callee`. */
function callerOf(callee: () => unknown): object {
  const trace = {};
  Error.captureStackTrace(trace, callee);
  return trace;
}
