import type { NodeId } from '../../../../core/faults/fault.ts';
import type { Disk } from '../../../../core/world/node-program.ts';
import type { Entry } from '../entry.ts';
import { type Log, lastIndex } from '../log.ts';
import type { Snapshot } from '../messages.ts';
import { entryRecord, logFileText, termRecord } from './records.ts';
import { SNAPSHOT_FILE, snapshotText } from './snapshot-file.ts';

/** The name of the log file. `records.ts` describes its format. */
export const LOG_FILE = 'log';

/**
 * The next disk operation, usually `append`. A new snapshot takes four steps, each synced before the next: write the
 * new snapshot file (`save`), rename it over the old one (`publish`), write a log without the entries that it covers
 * (`rewrite`), and rename that over the old log (`switch`). A power loss at any point leaves a recoverable disk.
 */
export type Step = 'append' | 'save' | 'publish' | 'rewrite' | 'switch';

/**
 * A node's write-ahead log. Records that arrive during a sync are buffered and written together by the next sync (group
 * commit). Changes are numbered from 1. A change takes effect in memory when it is recorded, and is durable once
 * `durable` reaches its number.
 */
export interface Journal {
  readonly disk: Disk;
  /** The bug: entries count as durable once written. */
  readonly skipsSync: boolean;
  /** The most recently recorded term and vote. */
  term: number;
  votedFor: NodeId | null;
  /** Records that are not yet in the log file. */
  buffer: string;
  bufferHasTerm: boolean;
  /** The length of the log file in characters. `synced` is the length of its durable prefix. */
  length: number;
  synced: number;
  /** The number of changes recorded so far. */
  recorded: number;
  /** The number of changes that are durable. */
  durable: number;
  /** The last index of the current log that is durable. */
  durableIndex: number;
  next: Step;
  inFlight: Step | null;
  /** The values that `durable`, `durableIndex` and `synced` will have when the sync in flight completes. */
  readonly covers: { recorded: number; index: number; length: number };
  /** The snapshot to save, until it is published. */
  saving: Snapshot | null;
}

/** Creates the journal for an empty disk. */
export function newJournal(disk: Disk, skipsSync = false): Journal {
  return {
    disk,
    skipsSync,
    term: 0,
    votedFor: null,
    buffer: '',
    bufferHasTerm: false,
    length: 0,
    synced: 0,
    recorded: 0,
    durable: 0,
    durableIndex: 0,
    next: 'append',
    inFlight: null,
    covers: { recorded: 0, index: 0, length: 0 },
    saving: null,
  };
}

/** Records a change of the current term or vote. */
export function recordTerm(journal: Journal, term: number, votedFor: NodeId | null): void {
  journal.term = term;
  journal.votedFor = votedFor;
  journal.buffer += termRecord(journal.synced, term, votedFor);
  journal.bufferHasTerm = true;
  journal.recorded++;
}

/** Records an entry that was appended to the in-memory log. */
export function recordEntry(journal: Journal, { index, term, body }: Entry): void {
  journal.buffer += entryRecord(journal.synced, index, term, body);
  journal.recorded++;
}

/** Notes that the in-memory log was truncated from `index`. Entries from there on no longer count as durable. */
export function recordCut(journal: Journal, index: number): void {
  journal.durableIndex = Math.min(journal.durableIndex, index - 1);
  journal.covers.index = Math.min(journal.covers.index, index - 1);
}

/**
 * Starts the next step, unless a sync is in flight or there is nothing to write. Returns true if the step skipped its
 * sync (see `skipsSync`), so that the caller must complete it at once.
 */
export function beginSync(journal: Journal, log: Log): boolean {
  if (journal.inFlight !== null) return false;
  const { disk, next } = journal;
  if (next === 'append' && journal.buffer === '') return false;
  switch (next) {
    case 'save':
      disk.write(`${SNAPSHOT_FILE}.new`, snapshotText(journal.saving!));
      break;
    case 'publish':
      disk.rename(`${SNAPSHOT_FILE}.new`, SNAPSHOT_FILE);
      break;
    case 'rewrite':
      writeNewLog(journal, log);
      break;
    case 'switch':
      disk.rename(`${LOG_FILE}.new`, LOG_FILE);
      break;
  }
  const mustSync = journal.bufferHasTerm || next !== 'append';
  if (next === 'append' || next === 'save' || next === 'publish') appendBuffer(journal, log);
  journal.inFlight = next;
  if (journal.skipsSync && !mustSync) return true;
  disk.sync(next);
  return false;
}

/** Completes the step in flight and marks its changes as durable. Returns the step. */
export function endSync(journal: Journal): Step {
  const step = journal.inFlight!;
  journal.inFlight = null;
  if (step !== 'append') journal.next = NEXT_STEP[step];
  // The new log is durable, but a restart would read the old one until the rename.
  if (step === 'rewrite') return step;
  journal.durable = journal.covers.recorded;
  journal.durableIndex = journal.covers.index;
  journal.synced = journal.covers.length;
  if (step === 'publish') journal.saving = null;
  return step;
}

const NEXT_STEP: Readonly<Record<Exclude<Step, 'append'>, Step>> = {
  save: 'publish',
  publish: 'rewrite',
  rewrite: 'switch',
  switch: 'append',
};

function appendBuffer(journal: Journal, log: Log): void {
  const { buffer, covers } = journal;
  if (buffer !== '') {
    journal.disk.append(LOG_FILE, buffer);
    journal.length += buffer.length;
    journal.buffer = '';
    journal.bufferHasTerm = false;
  }
  covers.recorded = journal.recorded;
  covers.index = lastIndex(log);
  covers.length = journal.length;
}

/** Writes the whole log, including buffered changes, to a new file. Later records wait until it is renamed. */
function writeNewLog(journal: Journal, log: Log): void {
  const text = logFileText({ term: journal.term, votedFor: journal.votedFor, log });
  journal.disk.write(`${LOG_FILE}.new`, text);
  journal.buffer = '';
  journal.bufferHasTerm = false;
  journal.length = text.length;
  journal.synced = 0;
  journal.covers.recorded = journal.recorded;
  journal.covers.index = lastIndex(log);
  journal.covers.length = text.length;
}
