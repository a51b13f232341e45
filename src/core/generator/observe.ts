import type { Generator } from './generator.ts';

/** Returns an `observe` function that forwards events to all generators, or undefined if none of them observes. */
export function observeAll(generators: readonly Generator[]): Generator['observe'] {
  const observers = generators.filter((generator) => generator.observe !== undefined);
  if (observers.length === 0) return undefined;
  if (observers.length === 1) return observers[0]!.observe!.bind(observers[0]);
  return (event, context) => {
    for (const observer of observers) observer.observe!(event, context);
  };
}
