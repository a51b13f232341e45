// A stored trial names its operations, since their numbers change whenever the test gains or loses a request.

import type { TestOperation, Trial } from '../../core/world/interleaving.ts';

/** Names the operations with these numbers, as in `POST /orders #2`. */
export function namesOf(
  numbers: readonly (number | undefined)[],
  operations: readonly TestOperation[],
): string[] {
  return numbers.flatMap((number) => {
    const route = operations.find((operation) => operation.number === number)?.route;
    const nth = operations.filter((other) => other.route === route && other.number <= number!).length;
    return route === undefined ? [] : [nth === 1 ? route : `${route} #${nth}`];
  });
}

export function routeIn(name: string): string {
  return name.replace(/ #\d+$/, '');
}

/** Gives a trial the current numbers of its operations. Returns the reason if the test no longer has one of them. */
export function locate(trial: Trial, operations: readonly TestOperation[]): Trial | string {
  const numbers: number[] = [];
  for (const name of trial.names!) {
    const candidates = operations.filter(({ route }) => route === routeIn(name));
    const nth = Number(/ #(\d+)$/.exec(name)?.[1] ?? 1);
    if (candidates.length < nth)
      return `the test no longer has the operation ${name} of this trial; search again with momus test --interleave, and replace or delete the trial`;
    numbers.push(candidates[nth - 1]!.number);
  }
  return { ...trial, operation: numbers[0]!, ...(trial.with !== undefined && { with: numbers.at(-1) }) };
}
