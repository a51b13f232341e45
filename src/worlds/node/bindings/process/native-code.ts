import type { Untyped } from '../../realm/internals.ts';
import type { Owner } from '../owner.ts';
import { unsupportedFeatureError } from '../unsupported.ts';

/**
 * Native database packages that servers often load without using them. These load successfully, and fail only when
 * called. Other addons fail at load time, because most packages then fall back to JavaScript.
 */
const OFTEN_UNUSED_ADDONS = /\/node_modules\/(leveldown|classic-level|rocksdb)\//;

/** `process.dlopen`: rejects native addons, which would escape the simulation. */
export function loadNativeCode(owner: Owner, module: Untyped, file: string): void {
  const throwUnsupported = (isMissed?: () => boolean) => {
    throw unsupportedFeatureError(owner, `${file} is native code, which`, isMissed);
  };
  if (!OFTEN_UNUSED_ADDONS.test(file)) {
    const ancestors = loadingAncestors(module);
    // If one of the requiring modules still finishes loading, it has a fallback, so the addon was not needed.
    throwUnsupported(() => !ancestors.some(({ loaded }) => loaded));
  }
  const isFunction = (name: string | symbol) => typeof name === 'string' && !name.startsWith('__');
  module.exports = new Proxy(
    {},
    { get: (_, name) => (isFunction(name) ? () => throwUnsupported() : undefined) },
  );
}

/** Returns the chain of modules that are still loading and that required `module`. */
function loadingAncestors(module: Untyped): Untyped[] {
  const ancestors: Untyped[] = [];
  for (let ancestor = module.parent; ancestor && !ancestor.loaded; ancestor = ancestor.parent)
    ancestors.push(ancestor);
  return ancestors;
}
