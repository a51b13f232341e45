import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Snapshot } from '../messages.ts';
import { sealed, unsealed } from './checksum.ts';
import { CorruptionError } from './records.ts';

/** The file of the latest snapshot. A snapshot that is being saved has the suffix `.new`. */
export const SNAPSHOT_FILE = 'snapshot';

/** Serializes a snapshot: the line `checksum index term voters`, followed by the state. */
export function snapshotText({ index, term, voters, state }: Snapshot): string {
  return sealed(`${index} ${term} ${voters.join(',')}\n${state}`);
}

/** Parses a snapshot file. It is synced before its rename and so cannot be torn: any damage is a `CorruptionError`. */
export function parseSnapshot(file: string): Snapshot {
  const text = unsealed(file);
  if (text === null) throw new CorruptionError('snapshot: damaged');
  const end = text.indexOf('\n');
  const [index, term, voters] = text.slice(0, end).split(' ') as [string, string, string];
  return {
    index: Number(index),
    term: Number(term),
    voters: voters.split(',') as NodeId[],
    state: text.slice(end + 1),
  };
}
