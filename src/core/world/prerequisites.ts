import type { TestOperation } from './interleaving.ts';

/**
 * The operations between A and B that must run before B can be sent in A's state, such as the creation of a second customer's cart and
 * its changes. Undefined if B needs a value that A creates. `all` are the operations of the test, in order.
 */
export function prerequisitesOf(
  a: TestOperation,
  b: TestOperation,
  all: readonly TestOperation[],
): TestOperation[] | undefined {
  const between = all.filter(({ number, mayWrite }) => mayWrite && number > a.number && number < b.number);
  const dependents = new Set([a.number]);
  for (const { number, needs, inHeaders } of between)
    if (needs.some((other) => dependents.has(other) && !inHeaders.includes(other))) dependents.add(number);
  // An old cookie may still be accepted, but an ID that does not exist is not.
  if (b.needs.some((other) => dependents.has(other) && !b.inHeaders.includes(other))) return undefined;
  const free = between.filter(({ number, request }) => request !== undefined && !dependents.has(number));
  const needed = new Set(b.needs);
  for (const { number, needs } of free.toReversed())
    if (needed.has(number)) for (const other of needs) needed.add(other);
  if (
    between.some((one) => needed.has(one.number) && !free.includes(one) && !b.inHeaders.includes(one.number))
  )
    return undefined;
  const creators = new Set(free.map(({ number }) => number).filter((number) => needed.has(number)));
  return free.filter(
    ({ number, needs, route }) =>
      creators.has(number) || (route !== b.route && needs.some((other) => creators.has(other))),
  );
}
