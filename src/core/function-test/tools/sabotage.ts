import type { SabotageAction } from '../../faults/sabotage/saboteur.ts';

/** Applies a mutation test's sabotage to the function of a recorded operation. */
export function withSabotage<V, R>(
  act: (value: V) => R | Promise<R>,
  trick: SabotageAction | null,
): (value: V) => R | Promise<R> {
  if (trick === null) return act;
  if (trick.does === 'skip')
    return (value) => (trick.result === undefined ? value : JSON.parse(trick.result));
  return async (value) => {
    const result = await act(value);
    try {
      await act(value);
      trick.onRepeated();
    } catch {
      // Ignore the error: the caller of a duplicated request never sees the second response.
    }
    return result;
  };
}
