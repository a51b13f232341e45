// Decides whether the words that a trial has in the holes of a serial run are a one-to-one renaming.

import type { Binding } from './template.ts';

/** The conditions under which two values are equal. */
export interface Conditions {
  readonly bindings: Binding[];
  /** One for each unordered list whose elements have several possible partners. */
  readonly choices: Choice[];
}

/** For each element of a list, its possible partners. No two elements may choose the same partner. */
export type Choice = readonly (readonly (Conditions & { readonly partner: number })[])[];

/** The search for partners gives up after this many steps. */
const MAX_STEPS = 500;

/**
 * Returns a binding that contradicts the others under every choice of partners, if there is one. If there are too many choices, it checks
 * the elements of each list only in pairs, and passes the paths in those lists to `onUndecided`.
 */
export function findConflict(
  conditions: Conditions,
  isIgnored: (path: string) => boolean,
  onUndecided?: (path: string) => void,
): Binding | undefined {
  const result = search(conditions, isIgnored);
  if (result !== 'undecided') return result;
  const bySample = indexOf(conditions.bindings, ({ hole }) => JSON.stringify(hole.samples));
  const byWord = indexOf(conditions.bindings, ({ word }) => word);
  for (const choice of conditions.choices) {
    for (const pair of suspectPairs(choice)) {
      const related = pair
        .flat()
        .flatMap(({ bindings }) =>
          bindings.flatMap(({ hole, word }) =>
            [bySample.get(JSON.stringify(hole.samples))?.[0] ?? [], byWord.get(word)?.[0] ?? []].flat(),
          ),
        );
      const conflict = search(
        { bindings: [...new Set(related)], choices: [pair] },
        isIgnored,
        Number.POSITIVE_INFINITY,
      );
      if (typeof conflict === 'object') return conflict;
    }
    for (const { path } of choice[0]?.[0]?.bindings ?? []) onUndecided?.(path);
  }
  return undefined;
}

/** Neighbours show a value that should be the same in all elements, and elements with the same word show a duplicate. */
function* suspectPairs(choice: Choice): Generator<Choice> {
  const latest = new Map<string, number>();
  for (const [i, options] of choice.entries()) {
    const words = options[0]!.bindings.map(({ word }) => word);
    for (const earlier of new Set([i - 1, ...words.map((word) => latest.get(word) ?? -1)]))
      if (earlier >= 0) yield [choice[earlier]!, options];
    for (const word of words) latest.set(word, i);
  }
}

function indexOf(bindings: readonly Binding[], keyOf: (binding: Binding) => string): Map<string, Binding[]> {
  const index = new Map<string, Binding[]>();
  for (const binding of bindings) listIn(index, keyOf(binding)).push(binding);
  return index;
}

function search(
  conditions: Conditions,
  isIgnored: (path: string) => boolean,
  maxSteps = MAX_STEPS,
): Binding | 'undecided' | undefined {
  const bySample = new Map<string, Binding[]>();
  const byWord = new Map<string, Binding[]>();
  let conflict: Binding | undefined;
  let steps = 0;
  const listsOf = ({ hole, word }: Binding) =>
    [
      listIn(bySample, JSON.stringify([hole.scope, hole.samples])),
      listIn(byWord, JSON.stringify([hole.scope, word])),
    ] as const;
  const isConsistent = (binding: Binding): boolean => {
    const [equal, withSameWord] = listsOf(binding);
    const { samples } = binding.hole;
    const isAlwaysDistinct = ({ hole }: Binding) =>
      hole.samples.every((sample, i) => sample === undefined || sample !== samples[i]);
    return (equal.length === 0 || equal[0]!.word === binding.word) && !withSameWord.some(isAlwaysDistinct);
  };
  const satisfy = ({ bindings: all, choices }: Conditions, rest: () => boolean): boolean => {
    const bindings = all.filter(({ path }) => !isIgnored(path));
    let added = 0;
    for (; added < bindings.length && isConsistent(bindings[added]!); added++)
      for (const list of listsOf(bindings[added]!)) list.push(bindings[added]!);
    conflict = bindings[added] ?? conflict;
    const choose = (k: number, element: number, taken: ReadonlySet<number>): boolean => {
      if (k === choices.length) return rest();
      if (element === choices[k]!.length) return choose(k + 1, 0, new Set());
      return choices[k]![element]!.some(
        (option) =>
          !taken.has(option.partner) &&
          (++steps > maxSteps ||
            satisfy(option, () => choose(k, element + 1, new Set(taken).add(option.partner)))),
      );
    };
    if (added === bindings.length && choose(0, 0, new Set())) return true;
    for (const binding of bindings.slice(0, added)) for (const list of listsOf(binding)) list.pop();
    return false;
  };
  if (!satisfy(conditions, () => true)) return conflict;
  return steps > maxSteps ? 'undecided' : undefined;
}

function listIn(lists: Map<string, Binding[]>, key: string): Binding[] {
  if (!lists.has(key)) lists.set(key, []);
  return lists.get(key)!;
}
