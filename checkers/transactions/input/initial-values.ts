import { identity } from '../../history/identity.ts';

/** Values of registers before the first transaction; `null` by default. */
export interface InitialValues {
  /** The initial value of every register. */
  readonly initial?: unknown;
  /** Overrides for individual registers, by key. Numeric keys are converted to strings. */
  readonly initialKeys?: Readonly<Record<string, unknown>> | undefined;
}

/** Returns the initial value of a key's register. */
export function initialValue({ initial = null, initialKeys }: InitialValues, key: unknown): unknown {
  const name = String(key);
  return initialKeys !== undefined && Object.hasOwn(initialKeys, name) ? initialKeys[name] : initial;
}

/** Whether `value` is the initial value of a key's register. */
export function isInitial(values: InitialValues, key: unknown, value: unknown): boolean {
  return identity(value ?? null) === identity(initialValue(values, key) ?? null);
}
