import type { Untyped } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { refusal } from '../refused.ts';

/**
 * Native database packages that servers load even if they do not use them, so only calls into them fail. Other packages
 * fail at load time, since most have a fallback for that case.
 */
const LOADED_UNUSED = /\/node_modules\/(leveldown|classic-level|rocksdb)\//;

/** `process.dlopen`: rejects native addons, which would escape the simulation. */
export function loadNativeCode(owner: Owner, module: Untyped, file: string): void {
  const refuse = (isMissed?: () => boolean) => {
    throw refusal(owner, `${file} is native code, which`, isMissed);
  };
  if (!LOADED_UNUSED.test(file)) {
    const ancestors = loadingAncestors(module);
    // If a requiring module still finishes loading, it has a fallback.
    refuse(() => !ancestors.some(({ loaded }) => loaded));
  }
  const isFunction = (name: string | symbol) => typeof name === 'string' && !name.startsWith('__');
  module.exports = new Proxy({}, { get: (_, name) => (isFunction(name) ? () => refuse() : undefined) });
}

/** Returns the chain of modules that are still loading and that required `module`. */
function loadingAncestors(module: Untyped): Untyped[] {
  const all: Untyped[] = [];
  for (let one = module.parent; one && !one.loaded; one = one.parent) all.push(one);
  return all;
}
