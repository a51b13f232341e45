import type { Bug } from '../../../core/world/system.ts';

/** Common Raft implementation bugs that can be switched on. Each flag is checked where the mistake would be made. */
export const BUGS = {
  'vote-not-persisted': {
    about: 'term and vote live in memory only: a restarted node votes a second time in the same term',
    workload: 'register',
    nemeses: [
      'partition:interval=200ms,duration=400ms',
      'kill:targets=majority+all,interval=300ms,duration=100ms',
    ],
  },
  'log-not-fsynced': {
    about:
      'entries are acknowledged once written, before they are synced: a power loss discards acknowledged entries',
    workload: 'register',
    nemeses: ['disk:kinds=lose-unsynced'],
  },
  'commit-earlier-term': {
    about:
      'a leader commits entries of earlier terms by counting replicas (figure 3.7), and appends no no-op entry',
    workload: 'register',
    nemeses: ['partition:kinds=leader,interval=10ms,duration=200ms'],
  },
  'stale-leader-read': {
    about: 'a leader serves reads without confirming its leadership with a majority',
    workload: 'register',
    nemeses: ['partition'],
  },
  'no-up-to-date-check': {
    about: "a node votes for any candidate, even if the candidate's log lacks committed entries",
    workload: 'register',
    nemeses: ['partition', 'kill'],
  },
  'truncate-committed': {
    about:
      'a follower truncates its log after the entries of an AppendEntries, even if that message is stale',
    workload: 'register',
    nemeses: [
      'packet:kinds=reorder+duplicate,interval=100ms',
      'kill:targets=leader,interval=1s,duration=300ms',
    ],
  },
  'apply-before-commit': {
    about: 'a leader applies and acknowledges entries before a majority has stored them',
    workload: 'register',
    nemeses: ['partition'],
  },
  'snapshot-drops-dedupe': {
    about: 'snapshots lack the table of answered requests: a retried request takes effect twice',
    workload: 'append',
    nemeses: [
      'partition:kinds=one-way,interval=500ms,duration=1s',
      'kill:targets=majority+all,interval=1s,duration=1s',
    ],
  },
  'never-resends': {
    about:
      'a leader never retransmits entries, so a follower that misses an entry receives neither that entry nor any later entry',
    workload: 'register',
    nemeses: ['packet:kinds=loss,targets=all'],
  },
  'two-membership-changes': {
    about: 'a leader changes the membership again before the previous change is committed',
    workload: 'register',
    nemeses: ['partition:kinds=halves+random-halves,duration=5s'],
  },
} as const satisfies Record<string, Bug>;

/** A name that `--bug` accepts. */
export type BugName = keyof typeof BUGS;

/** Whether each bug is on. A record is faster than a set on hot paths. */
export type Bugs = Readonly<Record<BugName, boolean>>;

/** Converts the set of enabled bugs to a record. */
export function bugFlags(on: ReadonlySet<string>): Bugs {
  return Object.fromEntries(Object.keys(BUGS).map((name) => [name, on.has(name)])) as Bugs;
}
