import type { Untyped } from '../realm/internals.ts';

/** Name of the global under which a realm keeps what evaluates text within each of its modules. */
const KEY = 'momus.scopes';

/** Evaluates an expression among the variables of a module, also those that it doesn't export. */
export type Scope = (text: string) => Untyped;

let areKept = false;

/** Whether programs that begin from now on let others look into their modules (`scopesOf`). They do the same with and without it. */
export function keepScopes(areWanted: boolean): void {
  areKept = areWanted;
}

/**
 * Adds to the text of a module of the user's, behind its last line, what lets others look into it. Packages stay as they are. A parameter with a name would hide the
 * variable of the module that has the same.
 */
export function withScope(file: string, text: string): string {
  if (!areKept || file.includes('/node_modules/')) return text;
  return `${text}\n;(globalThis[Symbol.for('${KEY}')] ??= new Map()).set(${JSON.stringify(file)}, function () { return eval(arguments[0]); });`;
}

/** The modules of a realm that have run to their end, by their files: each after those that it imports. */
export function scopesOf(global: Untyped): ReadonlyMap<string, Scope> {
  return global[Symbol.for(KEY)] ?? new Map();
}
