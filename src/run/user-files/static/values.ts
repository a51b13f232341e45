import type { Function as FunctionNode } from '@babel/types';

/** A value, as far as it is known without running any code. */
export type Value =
  | { readonly kind: 'constant'; readonly value: unknown }
  | { readonly kind: 'array'; readonly items: Lazy }
  /** An object that `isOpen` may have further properties. */
  | { readonly kind: 'object'; readonly properties: ReadonlyMap<string, Lazy>; readonly isOpen: boolean }
  | { readonly kind: 'function'; readonly node: FunctionNode; enter(args: readonly Lazy[]): Scope }
  /** A module of Momus or Node.js, a standard global, or a value derived from it by calls and by the properties in `path`. */
  | { readonly kind: 'library'; readonly module: string; readonly path: readonly string[] }
  | { readonly kind: 'unknown' };

/** Computes all values that an expression may have. */
export type Lazy = () => readonly Value[];

export interface Scope {
  lookUp(name: string): readonly Value[];
  /** Returns the exports of a module that this file imports. */
  load(specifier: string): readonly Value[];
  /** Memoizes a computation. The result is unknown if it depends on itself, or if the analysis has reached its limits. */
  lazy(compute: Lazy): Lazy;
}

export const UNKNOWN: readonly Value[] = [{ kind: 'unknown' }];

/** A string, a number, or an instance of a standard class. */
export const STANDARD: readonly Value[] = [{ kind: 'library', module: 'globalThis', path: [] }];

export function constant(value: unknown): readonly Value[] {
  return [{ kind: 'constant', value }];
}

/** An object with one property, whose name may be unknown. */
export function objectWith(name: string | undefined, value: Lazy): readonly Value[] {
  if (name === undefined) return UNKNOWN;
  return [{ kind: 'object', properties: new Map([[name, value]]), isOpen: false }];
}

/** Combines objects as the spread syntax does. */
export function merged(values: readonly Value[]): Value & { readonly kind: 'object' } {
  const entries = values.flatMap((value) => (value.kind === 'object' ? [...value.properties] : []));
  return { kind: 'object', properties: new Map(entries), isOpen: values.some(isOpen) };
}

/** Combines objects so that each property has the values of all of them. With `mayLack`, a missing property counts as undefined. */
export function eitherOf(values: readonly Value[], { mayLack = true } = {}): Value {
  const all = merged(values);
  const properties = [...all.properties.keys()].map((name): [string, Lazy] => {
    const isLacking =
      mayLack && values.some((value) => value.kind !== 'object' || !value.properties.has(name));
    return [name, () => [...definedProperty(values, name), ...(isLacking ? constant(undefined) : [])]];
  });
  return { ...all, properties: new Map(properties) };
}

/** Whether a value may have properties that the source does not show. Node's own modules create nothing that Momus looks for. */
export function isOpen(value: Value): boolean {
  if (value.kind === 'library') return /^(momus|(node:)?(module|vm|util|v8)$)/.test(value.module);
  return value.kind === 'unknown' || (value.kind === 'object' && value.isOpen);
}

/** The values of a property that the source defines. Empty if it defines none. */
export function definedProperty(values: readonly Value[], name: string): readonly Value[] {
  return values.flatMap((value) => (value.kind === 'object' ? (value.properties.get(name)?.() ?? []) : []));
}

/** The result of reading a property. */
export function property(values: readonly Value[], name: string | undefined): readonly Value[] {
  if (name === undefined) return UNKNOWN;
  const found = values.flatMap((value): readonly Value[] =>
    value.kind === 'library' ? [{ ...value, path: [...value.path, name] }] : definedProperty([value], name),
  );
  return found.length === 0 ? UNKNOWN : found;
}

export function itemsOf(values: readonly Value[]): readonly Value[] {
  return values.flatMap((value) => (value.kind === 'array' ? value.items() : UNKNOWN));
}
