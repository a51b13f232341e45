import type { DiskSabotageKind } from './sabotage.ts';

/**
 * The sabotage of one host's disk, part of its `DiskPolicy`. With `old-data` and `empty-data`, the disk makes no change
 * durable, so that it can undo any change when the host is killed.
 */
export interface DiskSabotage {
  readonly kind: DiskSabotageKind;
  /** Called for each fsync that the disk ignores. */
  onIgnored(): void;
  /** Called with the number of changes that the sabotage has undone. */
  onLoss(changes: number): void;
}

/** Whether the disk goes back to an earlier state whenever its host is killed. */
export function rollsBack(sabotage: DiskSabotage | undefined): sabotage is DiskSabotage {
  return sabotage !== undefined && sabotage.kind !== 'ignore-fsync';
}

/**
 * Decides how many of the `count` changes since the last rollback survive this rollback, and reports the loss.
 * The survivors are a prefix, so the result is a state that the disk once had. The first `spared` changes
 * predate the sabotage and always survive.
 */
export function rollBack(
  { kind, onLoss }: DiskSabotage,
  count: number,
  spared: number,
): { whole: number; torn: boolean } {
  const whole = spared + (kind === 'old-data' ? Math.floor((count - spared) / 2) : 0);
  onLoss(count - whole);
  return { whole, torn: false };
}
