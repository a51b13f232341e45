import { LATEST, type MemberStep } from '../checkers/sql/steps.ts';
import type { RandomStream } from '../src/core/world/random.ts';

/** The values that predicates select by. Each member row belongs to one group. */
const GROUPS = [0, 1];

/**
 * Rows per insert. The first row of each group never changes, so a select's result shows whether it saw the insert. Otherwise the checker
 * could not distinguish a deleted row from one that is not inserted yet.
 */
const BATCH_SIZE = 12;

/** Share of changes that delete their row. The others move it to the other group. */
const DELETE_SHARE = 0.4;

/** Members per final read. */
const KEYS_PER_READ = 20 * BATCH_SIZE;

/** Draws micro-operations on members, the rows that move into and out of predicates. Each row changes at most once. */
export class MemberSource {
  private inserted = 0;
  /** The first key of the batch in use. */
  private first = 0;
  private changed = 0;

  /** Returns the insert of the next batch if it is due. Inserts run one batch ahead, so they have usually committed when their rows are used. */
  insertion(): MemberStep | undefined {
    if (this.inserted > this.first + BATCH_SIZE) return undefined;
    const first = this.inserted;
    this.inserted += BATCH_SIZE;
    return ['insert', first, Array.from({ length: BATCH_SIZE }, (_, i) => groupOf(first + i))];
  }

  select(random: RandomStream, path: string): MemberStep {
    return ['select', [this.first, this.first + BATCH_SIZE - 1, random.pick(GROUPS)], null, path];
  }

  change(random: RandomStream): MemberStep {
    if (GROUPS.length + this.changed === BATCH_SIZE) {
      this.first += BATCH_SIZE;
      this.changed = 0;
    }
    const key = this.first + GROUPS.length + this.changed++;
    return random.chance(DELETE_SHARE)
      ? ['delete', key, null, null]
      : ['update', key, groupOf(key + 1), null];
  }
}

function groupOf(key: number): number {
  return key % GROUPS.length;
}

/** Returns transactions that select the latest state of every group, for the given number of members. */
export function finalSelects(members: number): MemberStep[][] {
  return Array.from({ length: Math.ceil(members / KEYS_PER_READ) }, (_, i) =>
    GROUPS.map((group) => ['select', [i * KEYS_PER_READ, (i + 1) * KEYS_PER_READ - 1, group], null, LATEST]),
  );
}
