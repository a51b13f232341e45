import { internals } from '../realm/internals.ts';

let cached: boolean | undefined;

/** Whether `ModuleWrap.link` takes the import specifiers as its first argument, as it does before Node 22. */
export function linksByName(): boolean {
  cached ??= internals().sources['internal/vm/module']!.includes('.link(specifiers, ');
  return cached;
}
