// Bugs of upgrades and restores, all in release 2. This is an evaluation set: do not read it if you tune the campaign.
import { type Mutant, NONLINEARIZABLE, scenario, VERSIONED } from '../subjects.ts';

const WRONG_DATA = new RegExp(`${NONLINEARIZABLE.source}|^disagreement:|the replicas differ`);
const FLAGS = '--workload set --rate 20 --concurrency 3 --param entries=10';

function maintenance(parameters: string): string[] {
  return `--nemesis maintenance:interval=1s,${parameters} --time-limit 6s ${FLAGS}`.split(' ');
}

function scripted(name: string): string[] {
  return scenario('operations/scenarios.mjs', name, FLAGS);
}

const MUTANTS: readonly Omit<Mutant, 'name' | 'subject'>[] = [
  {
    about: "the closed ranges of an old snapshot are read as the new format's half-open ranges",
    edits: [{ file: 'release.py', within: 'decode', find: 'half_open', replace: 'dict' }],
    symptom: WRONG_DATA,
    needsUpgrade: true,
    directed: maintenance('kinds=full-stop-upgrade'),
  },
  {
    about: 'a leader that shuts down sends a new kind of message, even to an old node',
    edits: [{ file: 'release.py', within: 'shut_down', find: ' and self.version >= 2', replace: '' }],
    symptom: /^crashed:.*on_take_over/s,
    needsUpgrade: true,
    directed: scripted('restart-leader'),
  },
  {
    about: 'the migration at the first start rewrites the log in place',
    edits: [{ file: 'release.py', within: 'load', find: 'rewrite()', replace: 'write_all(path)' }],
    symptom: /^crashed:.*has no snapshot/s,
    needsUpgrade: true,
    directed: maintenance('kinds=crash-upgrade'),
  },
  {
    about: 'a compaction in a mixed cluster stores the new format, which is read as empty after a rollback',
    edits: [
      { file: 'storage.py', within: 'install', find: 'self.rewrite()', replace: 'self.is_new = True; $&' },
      {
        file: 'release.py',
        within: 'encode_snapshot',
        find: "self.snapshot['version']",
        replace: "VERSION if hasattr(self, 'is_new') else $&",
      },
    ],
    symptom: WRONG_DATA,
    needsUpgrade: true,
    directed: scenario('operations/scenarios.mjs', 'rollback', '--workload set --rate 10 --concurrency 3'),
  },
  {
    about: 'an upgraded leader sends the new snapshot format to an old node that lags',
    edits: [{ file: 'release.py', within: 'export_snapshot', find: 'self.version', replace: 'VERSION' }],
    symptom: WRONG_DATA,
    needsUpgrade: true,
    directed: scripted('old-node-lags'),
  },
  {
    about: 'a restart after a finished upgrade migrates the obsolete file again',
    edits: [{ file: 'release.py', find: "['wal', 'log']", replace: "['log', 'wal']" }],
    symptom: WRONG_DATA,
    needsUpgrade: true,
    directed: scripted('second-restart'),
  },
  {
    about: 'a restore resets the log position, so the joining nodes never receive the restored data',
    edits: [
      { file: 'kv.py', within: 'restore', find: '(backup)', replace: "({**backup, 'index': 0, 'term': 0})" },
    ],
    symptom: /the replicas differ/,
    directed: maintenance('kinds=procedure,procedures=restore-cluster'),
  },
  {
    about: 'a restored or wiped node never repeats its first request to an unreachable peer',
    edits: [{ file: 'raft.py', within: 'tick', find: 'self.request_terms()', replace: 'pass' }],
    symptom: /^(procedure-stuck|never-recovered):/,
    directed: scripted('restore-in-partition'),
  },
];

export const OPERATIONS_MUTANTS: readonly Mutant[] = MUTANTS.map((mutant, i) => ({
  ...mutant,
  name: `operations-${i + 1}`,
  subject: VERSIONED,
}));
