import { identity } from '../../history/identity.ts';
import { MalformedOp } from '../../history/malformed.ts';
import type { Model } from '../model.ts';
import { unknownFunction } from './unknown-function.ts';

/** Values of the registers written so far, by name. */
type Registers = Readonly<Record<string, unknown>>;

const FUNCTIONS = ['txn', 'read', 'write'];

/**
 * A map of registers with atomic multi-key operations. The value of `txn`, `read` or `write` is a list of `["read",
 * name, value]` and `["write", name, value]` (or `r` and `w`), which all take effect at one instant. A register that
 * was never written holds its value in `initialKeys`, or else `initial`.
 */
export function multiRegisterModel(initial: unknown = null, initialKeys: Registers = {}): Model<Registers> {
  return {
    name: 'multi-register',
    init: () => initialKeys,
    step(state, { f, argument, result, outcome }) {
      if (!FUNCTIONS.includes(f)) throw unknownFunction('multi-register', f, FUNCTIONS);
      let after = state;
      for (const [action, name, value] of microOperations(outcome === 'ok' ? result : argument)) {
        if (action.startsWith('w')) after = { ...after, [name]: value };
        else if (outcome === 'ok' && identity(value) !== identity(name in after ? after[name] : initial))
          return undefined;
      }
      return after;
    },
    equal: (a, b) => canonical(a) === canonical(b),
    hash: canonical,
    describe: (state) => JSON.stringify(state),
    effect: ({ argument }) =>
      microOperations(argument).every(([action]) => action.startsWith('r')) ? 'none' : undefined,
  };
}

type MicroOperation = readonly [action: string, name: string, value: unknown];

function microOperations(value: unknown): readonly MicroOperation[] {
  const isMicroOperation = (item: unknown) =>
    Array.isArray(item) && /^(r|w|read|write)$/.test(String(item[0]));
  if (Array.isArray(value) && value.every(isMicroOperation)) return value as MicroOperation[];
  throw new MalformedOp(
    `the value of a txn must be a list of ["read" or "write", name, value], not ${JSON.stringify(value)}`,
  );
}

function canonical(state: Registers): string {
  const names = Object.keys(state).sort();
  return JSON.stringify(names.map((name) => [name, state[name]]));
}
