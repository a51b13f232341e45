import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Disk } from '../../../../core/world/node-program.ts';
import { emptyLog, type Log, restartLog, termAt } from '../log.ts';
import type { Snapshot } from '../messages.ts';
import { LOG_FILE } from './journal.ts';
import { CorruptionError, parseLogFile } from './records.ts';
import { parseSnapshot, SNAPSHOT_FILE } from './snapshot-file.ts';

/** The state that a node reads from its disk when it starts. */
export interface Recovered {
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly log: Log;
  readonly snapshot: Snapshot | null;
}

/**
 * Reads the state from before the restart, or returns null if the disk is empty. That state may still be unsynced, so
 * the node must sync before it acknowledges any of it. Throws a `CorruptionError` if synced data is damaged.
 */
export function recover(disk: Disk): Recovered | null {
  const logText = disk.read(LOG_FILE);
  const snapshotText = disk.read(SNAPSHOT_FILE);
  if (logText === null && snapshotText === null) return null;
  if (logText === null) throw new CorruptionError('log: missing, though there is a snapshot');
  const { term, votedFor, log } = parseLogFile(logText);
  const snapshot = snapshotText === null ? null : parseSnapshot(snapshotText);
  const { index: covered, term: coveredTerm } = snapshot ?? { index: 0, term: 0 };
  if (log.baseIndex > covered)
    throw new CorruptionError(`log: begins after ${log.baseIndex}, but the snapshot ends at ${covered}`);
  // The node crashed between saving the leader's snapshot and rewriting the log (figure 5.3, rules 6 and 7).
  if (termAt(log, covered) !== coveredTerm) restartLog(log, covered, coveredTerm);
  return { term, votedFor, log, snapshot };
}

/** The state of a node that starts for the first time. */
export function nothingRecovered(): Recovered {
  return { term: 0, votedFor: null, log: emptyLog(), snapshot: null };
}
