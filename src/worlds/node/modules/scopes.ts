import type { Untyped } from '../realm/internals.ts';

/** The key of the global symbol under which a realm maps module files to their `Scope`. */
const KEY = 'momus.scopes';

/** Evaluates an expression in a module's scope, which includes the variables that it does not export. */
export type Scope = (text: string) => Untyped;

let exposesScopes = false;

/**
 * Sets whether programs started from now on expose their module scopes (see `scopesOf`). This does not affect their
 * behaviour.
 */
export function keepScopes(isEnabled: boolean): void {
  exposesScopes = isEnabled;
}

/**
 * Appends a line to a user's module that registers its `Scope`. Packages are left unchanged. The function uses
 * `arguments`, because a named parameter could shadow one of the module's variables.
 */
export function withScope(file: string, text: string): string {
  if (!exposesScopes || file.includes('/node_modules/')) return text;
  return `${text}\n;(globalThis[Symbol.for('${KEY}')] ??= new Map()).set(${JSON.stringify(file)}, function () { return eval(arguments[0]); });`;
}

/** Returns the scopes of a realm's fully evaluated modules, keyed by file, with dependencies first. */
export function scopesOf(global: Untyped): ReadonlyMap<string, Scope> {
  return global[Symbol.for(KEY)] ?? new Map();
}
