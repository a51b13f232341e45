import type { Operation } from '../history/operations.ts';

/** Properties that JavaScript and libraries probe on any object, so reading them is not a mistake in the user's code. */
const PROBED = /^(then|toJSON|inspect|length|size|nodeType|tagName|asymmetricMatch|href|[^a-z].*)$/;

/** Operations that record how the user's code reads them. */
export interface WatchedOperations {
  readonly operations: readonly Operation[];
  /** Operations from which the code read a field other than `f`. */
  readonly examined: ReadonlySet<Operation>;
  /** Fields that the code has read but that operations do not have. */
  readonly unknownFields: ReadonlySet<string>;
}

/** Wraps operations in proxies, to detect a user's check that passed without examining them. */
export function watched(operations: readonly Operation[]): WatchedOperations {
  const examined = new Set<Operation>();
  const unknownFields = new Set<string>();
  const handler: ProxyHandler<Operation> = {
    get(operation, field) {
      if (field in operation) {
        if (field !== 'f') examined.add(operation);
      } else if (typeof field === 'string' && !PROBED.test(field)) unknownFields.add(field);
      return Reflect.get(operation, field);
    },
    set(operation, field, value) {
      unknownFields.delete(String(field));
      return Reflect.set(operation, field, value);
    },
  };
  return {
    operations: operations.map((operation) => new Proxy(operation, handler)),
    examined,
    unknownFields,
  };
}
