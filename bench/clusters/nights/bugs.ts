// The planted bugs of `npm run bench -- clusters nights`. They are edits, because a parameter or a seeded bug is part of a finding's ID.
import type { Edit } from '../edit.ts';
import type { Subject } from '../subjects.ts';

const CLUSTER: Subject = { name: 'store', sources: ['nights/server'], module: 'store.mjs' };

/** A single node is much cheaper, and suffices for bugs in storage and isolation. */
const SINGLE: Subject = {
  ...CLUSTER,
  edits: [{ file: 'store.mjs', find: 'default: 3, min: 3, max: 3', replace: 'default: 1, min: 1, max: 1' }],
};

export interface PlantedBug {
  readonly edits: readonly Edit[];
  /** Whether only a few percent of the runs show it. */
  readonly isRare?: true;
}

const edit = (within: string, find: string | RegExp, replace: string): Edit => ({
  file: 'store.py',
  within,
  find,
  replace,
});

const syncsDirectory = (call: string): Edit =>
  edit('append', new RegExp(`${call}\\(self.\\w+\\)`), `${call}(self.directory)`);

const acknowledgesTimeout = (condition: string): Edit =>
  edit(
    'on_time',
    "'info not-committed'",
    `'ok ' if ${condition} and transaction[0] in 'wa' and ' ' not in transaction else $&`,
  );

export const BUGS = {
  /** A write that times out is acknowledged. A delay then loses it. */
  'early-ack': { edits: [acknowledgesTimeout('True')] },
  /** A write that times out is acknowledged at some positions in the log. */
  'rare-ack': { edits: [acknowledgesTimeout('index % 64 == 63')], isRare: true },
  /** A vote ignores the length of the candidate's log. A delay or a crash then loses writes. */
  'short-log': { edits: [edit('on_candidate', ', length) >=', ', len(self.log)) >=')] },
  /** The leader answers a read without its followers. A delay makes the read stale. */
  'local-read': {
    edits: [
      edit(
        'request',
        'self.waiting[',
        "if transaction[0] == 'r' and ' ' not in transaction: return respond(client, execute(self.values, transaction))\n        $&",
      ),
    ],
  },
  /** Some log entries wait in a buffer of the process until the next write. A crash loses them. */
  buffered: {
    edits: [
      edit(
        'append',
        'while ',
        "if records[0][0] == 'e' and int(records[0].split()[2]) % 8 == 7: return\n        $&",
      ),
    ],
  },
  /** The journal is never synced. Only a power loss loses writes. */
  'no-sync': { edits: [syncsDirectory('fsync'), syncsDirectory('fdatasync')] },
  /** The journal is not synced with the drawn setting `sync=fdatasync`. */
  'no-datasync': { edits: [syncsDirectory('fdatasync')] },
  /** Recovery crashes on a torn record. */
  'torn-tail': {
    edits: [
      edit(
        'recover',
        'posix.ftruncate',
        "if end < len(content): raise ValueError('torn record')\n        $&",
      ),
    ],
  },
  /** Recovery drops the last record of a journal with a certain length. A crash then loses a write. */
  'rare-trim': {
    edits: [edit('recover', 'return records', 'return records[:-1] if len(records) % 16 == 15 else records')],
    isRare: true,
  },
  /** A transaction misses the previous transaction's changes to keys that it only reads. That breaks isolation without any fault. */
  'old-snapshot': {
    edits: [
      edit(
        'commit_up_to',
        /response = .*/,
        [
          'text, old, self.before = self.log[index][1], vars(self).get("before", {}), dict(self.values)',
          '$&',
          'snapshot = {key: value if f"append,{key}," in text else old.get(key, "") for key, value in self.before.items()}',
          'if " " in text: response = execute(snapshot, text)',
        ].join('\n            '),
      ),
    ],
  },
} as const satisfies Record<string, PlantedBug>;

export type BugName = keyof typeof BUGS;

/** A first bug, and the second bugs that are added to it in turn. */
export interface Pairs {
  readonly first: BugName;
  readonly seconds: readonly BugName[];
  readonly subject: Subject;
}

/**
 * Until a second bug acts, the server must make the same system calls as
 * without it. Otherwise a replay without that bug would have another schedule, and could pass for that reason alone.
 */
export const PAIRS: readonly Pairs[] = [
  { first: 'early-ack', seconds: ['no-sync'], subject: CLUSTER },
  { first: 'local-read', seconds: ['early-ack', 'rare-ack', 'short-log'], subject: CLUSTER },
  { first: 'buffered', seconds: ['no-sync', 'old-snapshot'], subject: SINGLE },
  { first: 'no-datasync', seconds: ['no-sync', 'rare-trim'], subject: SINGLE },
  { first: 'old-snapshot', seconds: ['no-datasync'], subject: SINGLE },
  { first: 'rare-trim', seconds: ['torn-tail'], subject: SINGLE },
];

/** Selects pairs by the name `FIRST+SECOND`, or all pairs of a `FIRST` bug. Throws for an unknown name. */
export function selectPairs(names: readonly string[]): Pairs[] {
  const known = PAIRS.flatMap(({ first, seconds }) => seconds.map((second) => `${first}+${second}`));
  const unknown = names.find((name) => !known.includes(name) && PAIRS.every(({ first }) => first !== name));
  if (unknown !== undefined)
    throw new Error(`unknown pair "${unknown}"; choose from tutorial, ${known.join(', ')}`);
  return PAIRS.map(({ first, seconds, subject }) => ({
    first,
    seconds: seconds.filter((second) => names.includes(first) || names.includes(`${first}+${second}`)),
    subject,
  })).filter(({ seconds }) => seconds.length > 0);
}
