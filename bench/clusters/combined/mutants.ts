// Do not read this directory if you work on the general campaign: these mutants measure it on bugs that it was not tuned for.
import {
  EXAMPLE,
  GOSSIP,
  HASHICORP_RAFT,
  type Mutant,
  NONLINEARIZABLE,
  NOT_CONVERGENT,
  RAFT,
  scenario,
} from '../subjects.ts';
import {
  FIXED_EXAMPLE,
  WITH_COMPACTION,
  WITH_DISCONNECT_CRASH,
  WITH_SHUTDOWN,
  WITH_SHUTDOWN_MARKER,
  WITH_STALE_LOCK,
} from './subjects.ts';

const directed = (name: string, flags: string): string[] => scenario('combined/scenarios.mjs', name, flags);
const GO = '--workload set:reads=0.3 --rate 25 --param settings=election=500ms';
const PYTHON = '--workload set --rate 20';
const KEYS = '--workload register:keys=60,reads=0.3,deletes=0.4 --rate 50 --time-limit 4s';
const INCONSISTENT = new RegExp(`${NONLINEARIZABLE.source}|^disagreement:`);

const MUTANTS: readonly Omit<Mutant, 'name'>[] = [
  {
    about: 'disk error and leader change: a follower acknowledges entries that it failed to store',
    subject: HASHICORP_RAFT,
    edits: [
      {
        file: `${RAFT}/raft.go`,
        within: 'appendEntries',
        find: /"failed to append to logs".*/,
        replace: '$&; resp.Success = true',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('unstored', GO),
  },
  {
    about:
      'maintenance and partition: compaction drops tombstones by age, although a peer has not received them',
    subject: WITH_COMPACTION,
    edits: [
      {
        file: 'server.mjs',
        find: '=== update;',
        replace: '=== update && (update.value !== null || update.time > Date.now() - 2000);',
      },
    ],
    symptom: NOT_CONVERGENT,
    directed: directed('purge', `${KEYS} --time-limit 7s`),
  },
  {
    about: 'behind the planted bug: the entries for a lagging follower overflow its receive buffer',
    subject: EXAMPLE,
    edits: [
      { file: 'kv.py', find: '8081, 20', replace: '8081, 200' },
      { file: 'kv.py', find: '65536', replace: '2048' },
    ],
    symptom: /^crashed:.*JSONDecodeError/s,
    directed: directed('backlog', `${PYTHON} --rate 40`),
  },
  {
    about:
      'graceful restart and kill: the marker of a clean shutdown is never removed, so sequence numbers repeat',
    subject: WITH_SHUTDOWN_MARKER,
    edits: [{ file: 'server.mjs', find: 'rmSync(marker, { force: true });', replace: '' }],
    symptom: NOT_CONVERGENT,
    directed: directed('unclean', `${KEYS} --time-limit 5s`),
  },
  {
    about: 'membership change and kill: recovery does not scan the log for configurations',
    subject: FIXED_EXAMPLE,
    edits: [
      {
        file: 'kv.py',
        within: '__init__',
        find: 'self.save()',
        replace: 'self.recovered = range(1, len(self.log)); $&',
      },
      { file: 'kv.py', find: "entry[1] == 'members'", replace: '$& and i not in self.recovered' },
    ],
    // A leader with the founding configuration also sends nothing to a node that joined later.
    symptom: new RegExp(
      `${INCONSISTENT.source}|^(membership-stuck|never-recovered|unresponsive|unavailable):`,
    ),
    directed: directed('founders', `${PYTHON} --time-limit 7s`),
  },
  {
    about:
      'behind a failing restart: a write that is pending when its leader steps down is reported as rejected',
    subject: WITH_STALE_LOCK,
    edits: [
      {
        file: 'kv.go',
        find: 'future.Error(); err != nil {',
        replace: '$& if err == raft.ErrLeadershipLost { err = raft.ErrNotLeader }',
      },
    ],
    symptom: NONLINEARIZABLE,
    directed: directed('unanswered', GO),
  },
  {
    about:
      'disk error and kill: pulled updates are applied although their write failed, which leaves a gap in the log',
    subject: GOSSIP,
    edits: [
      {
        file: 'server.mjs',
        within: 'store',
        find: /appendFileSync.*/,
        replace: 'try { $& } catch (error) { if (updates[0].origin === me) throw error; }',
      },
    ],
    symptom: NOT_CONVERGENT,
    directed: directed('gap', KEYS),
  },
  {
    about:
      'graceful restart and leader change: a shutdown discards the entries that are not known to be committed',
    subject: WITH_SHUTDOWN,
    edits: [{ file: 'kv.py', find: 'raft.save()', replace: 'del raft.log[raft.commit + 1 :]; $&' }],
    symptom: INCONSISTENT,
    directed: directed('trim', PYTHON),
  },
  {
    about: 'lagging node and leader change: a snapshot is restored only into an empty state machine',
    subject: HASHICORP_RAFT,
    edits: [{ file: 'kv.go', find: 's.state = restored', replace: 'if s.Index == 0 { $& }' }],
    symptom: NONLINEARIZABLE,
    directed: directed(
      'install',
      `${GO};snapshot-threshold=10;snapshot-interval=500ms;trailing-logs=5 --time-limit 8s`,
    ),
  },
  {
    about: 'behind a crash on disconnection: an update from the future is ignored, but counts as received',
    subject: WITH_DISCONNECT_CRASH,
    edits: [
      {
        file: 'server.mjs',
        within: 'apply',
        find: 'clock =',
        replace: 'if (update.origin !== me && update.time > Date.now() + 5000) return; $&',
      },
    ],
    symptom: NOT_CONVERGENT,
    directed: directed('ahead', KEYS),
  },
];

/** They have numbers instead of names, so that the benchmark's output does not describe them. */
export const COMBINED_MUTANTS: readonly Mutant[] = MUTANTS.map((mutant, i) => ({
  ...mutant,
  name: `combined-${i + 1}`,
}));
