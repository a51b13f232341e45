import { internals } from '../realm/internals.ts';

let byName: boolean | undefined;

/** Whether `ModuleWrap.link` takes the import specifiers as its first argument, as it does before Node 22. */
export function linksByName(): boolean {
  byName ??= internals().sources['internal/vm/module']!.includes('.link(specifiers, ');
  return byName;
}
