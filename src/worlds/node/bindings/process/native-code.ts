import type { Untyped } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { refusal } from '../refused.ts';

/**
 * Databases that servers load even if they don't use them, so that only their use is refused. Other packages are refused when
 * they load native code, since most of them have a fallback for that.
 */
const LOADED_UNUSED = /\/node_modules\/(leveldown|classic-level|rocksdb)\//;

/** `process.dlopen`: refuses native code, which would reach outside the simulation. */
export function loadNativeCode(owner: Owner, module: Untyped, file: string): void {
  const refuse = (isMissed?: () => boolean) => {
    throw refusal(owner, `${file} is native code, which`, isMissed);
  };
  if (!LOADED_UNUSED.test(file)) {
    const within = loadingAround(module);
    // A module that loads all the same has a fallback.
    refuse(() => !within.some(({ loaded }) => loaded));
  }
  const isFunction = (name: string | symbol) => typeof name === 'string' && !name.startsWith('__');
  module.exports = new Proxy({}, { get: (_, name) => (isFunction(name) ? () => refuse() : undefined) });
}

/** The modules that are being loaded, and need this one for that. */
function loadingAround(module: Untyped): Untyped[] {
  const all: Untyped[] = [];
  for (let one = module.parent; one && !one.loaded; one = one.parent) all.push(one);
  return all;
}
