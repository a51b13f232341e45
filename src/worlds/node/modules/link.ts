import { internals } from '../realm/internals.ts';

let byName: boolean | undefined;

/** Whether `link` of Node's ES modules takes the names of imported modules first, as before Node 22. */
export function linksByName(): boolean {
  byName ??= internals().sources['internal/vm/module']!.includes('.link(specifiers, ');
  return byName;
}
