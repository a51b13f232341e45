import type { Generator } from './generator.ts';

/** Passes events on to all of these generators; undefined when none of them observes. */
export function observeAll(generators: readonly Generator[]): Generator['observe'] {
  const observers = generators.filter((generator) => generator.observe !== undefined);
  if (observers.length === 0) return undefined;
  if (observers.length === 1) return observers[0]!.observe!.bind(observers[0]);
  return (event, context) => {
    for (const observer of observers) observer.observe!(event, context);
  };
}
