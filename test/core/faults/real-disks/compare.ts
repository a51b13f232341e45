import type { FileSystemKind } from '../../../../src/core/faults/durability.ts';
import type { MakeModel, Model } from './models.ts';
import { describeTree, perform, prepare } from './steps.ts';

async function after<T>(
  model: Model,
  sequence: string,
  look: (model: Model, results: string) => T,
): Promise<T> {
  try {
    prepare(model.calls);
    return look(model, await perform(model.calls, sequence));
  } finally {
    model.end?.();
  }
}

/** The number of seeds that are tried where the states cannot be listed. */
const SEEDS = 3000;

/** The states that `--crash-points` tries after a sequence. `isComplete`: the model has no others, with this phase of its timers. */
export async function* listedStates(make: MakeModel, kind: FileSystemKind, sequence: string, seed = 1) {
  const { digests, isComplete } = await after(make(kind, seed), sequence, ({ disk }) => disk.crashStates());
  for (const state of digests.keys())
    yield after(make(kind, seed), sequence, ({ disk, tree }) => {
      disk.losePower('lost', state);
      return { state: describeTree(tree()), isComplete };
    });
}

/** Whether a power loss after the sequence can leave this state: as a listed one, or else with some seed. */
export async function canLeave(make: MakeModel, kind: FileSystemKind, sequence: string, observed: string) {
  let hasOthers = sequence.includes('sleep');
  for await (const { state, isComplete } of listedStates(make, kind, sequence)) {
    if (state === observed) return true;
    hasOthers ||= !isComplete;
  }
  for (let seed = 1; hasOthers && seed <= SEEDS; seed++) {
    const state = await after(make(kind, seed), sequence, ({ disk, tree }) => {
      disk.losePower('subset');
      return describeTree(tree());
    });
    if (state === observed) return true;
  }
  return false;
}

/** The results of a sequence's steps in one model. */
export function resultsOf(model: Model, sequence: string): Promise<string> {
  return after(model, sequence, (_, results) => results);
}

/** Whether the steps of a sequence have these results with some seed. */
export async function canReturn(make: MakeModel, kind: FileSystemKind, sequence: string, observed: string) {
  for (let seed = 1; seed <= SEEDS; seed++)
    if ((await resultsOf(make(kind, seed), sequence)) === observed) return true;
  return false;
}
