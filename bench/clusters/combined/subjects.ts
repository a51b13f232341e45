// The servers of the other sets, with the features and the easy bugs that the combined mutants share with their controls.
import { EXAMPLE, GOSSIP, HASHICORP_RAFT, type Subject } from '../subjects.ts';

const COMPACT = `function compact() {
  const isLive = (update) => values.get(update.key) === update;
  // Recovery rebuilds the version vector from each origin's last update.
  const kept = log.filter((update) => isLive(update) || update.number === seen[update.origin]);
  writeFileSync(file + '.new', kept.map((update) => JSON.stringify(update) + '\\n').join(''), { flush: true });
  renameSync(file + '.new', file);
  const parent = openSync(data);
  fsyncSync(parent);
  closeSync(parent);
  log.splice(0, log.length, ...kept);
  return null;
}
`;

/** A maintenance operation removes overwritten updates from the log. */
export const WITH_COMPACTION: Subject = {
  ...GOSSIP,
  edits: [
    { file: 'server.mjs', find: 'closeSync,', replace: '$& renameSync, writeFileSync,' },
    { file: 'server.mjs', find: 'function answer', replace: `${COMPACT}$&` },
    { file: 'server.mjs', find: 'const time =', replace: "if (f === 'compact') return compact(); $&" },
    {
      file: 'gossip.mjs',
      find: 'ready:',
      replace:
        "maintenance: { compact: { about: 'compacts the log', run: (node) => call(node, { f: 'compact' }) } }, $&",
    },
  ],
};

const READ_MARKER = `const marker = data + '/clean';
const saved = existsSync(marker) ? Number(readFileSync(marker, 'utf8')) : 0;
rmSync(marker, { force: true });
`;
const WRITE_MARKER = `let sequence = saved || (seen[me] ?? 0);
process.on('SIGTERM', () => {
  writeFileSync(marker, String(sequence), { flush: true });
  process.exit(0);
});
`;

/** A graceful shutdown leaves a marker with the node's sequence number, which the next start consumes. */
export const WITH_SHUTDOWN_MARKER: Subject = {
  ...GOSSIP,
  edits: [
    { file: 'server.mjs', find: 'closeSync,', replace: '$& existsSync, rmSync, writeFileSync,' },
    { file: 'server.mjs', find: '(seen[me] ?? 0) + 1', replace: '++sequence' },
    { file: 'server.mjs', find: 'const directory', replace: `${READ_MARKER}$&` },
    { file: 'server.mjs', find: 'function answer', replace: `${WRITE_MARKER}$&` },
  ],
};

/** Easy bug: a node crashes when it loses an established connection to a peer. */
export const WITH_DISCONNECT_CRASH: Subject = {
  ...GOSSIP,
  edits: [
    {
      file: 'server.mjs',
      find: 'const pull',
      replace: "let timer; socket.on('close', () => timer?.cancel()); $&",
    },
    { file: 'server.mjs', find: 'setTimeout(pull', replace: 'timer = $&' },
  ],
};

/** Easy bug: a stale lock file prevents every restart. */
export const WITH_STALE_LOCK: Subject = {
  ...HASHICORP_RAFT,
  edits: [
    {
      file: 'kv.go',
      find: 'flag.Parse()',
      replace: '$&; must(os.OpenFile(*data+"/lock", os.O_CREATE|os.O_EXCL, 0o600)).Close()',
    },
  ],
};

/** The example server without its planted bug. */
export const FIXED_EXAMPLE: Subject = {
  ...EXAMPLE,
  edits: [{ file: 'kv.py', find: /.*# BUG.*\n/, replace: '' }],
};

const SHUT_DOWN = `def shut_down(*arguments):
    with raft.lock:
        raft.save()
        os._exit(0)


signal.signal(signal.SIGTERM, shut_down)
`;

/** A graceful shutdown saves the current commit index. */
export const WITH_SHUTDOWN: Subject = {
  ...FIXED_EXAMPLE,
  edits: [
    ...FIXED_EXAMPLE.edits!,
    { file: 'kv.py', find: 'random, ', replace: '$&signal, ' },
    { file: 'kv.py', find: 'raft.run()', replace: `${SHUT_DOWN}$&` },
  ],
};
