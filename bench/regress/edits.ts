// Edits that neither fix nor add a bug, but shift a server's randomness or timing.
import type { Edit } from '../clusters/edit.ts';
import { RAFT, type Subject } from '../clusters/subjects.ts';

/** How to make each kind of edit in one server. */
interface Editor {
  draw(count: number): Edit;
  scaleTimeouts(percent: number): Edit;
  delayStart(ms: number): Edit;
  readonly log: Edit;
}

const GOSSIP: Editor = {
  // This server uses no random numbers, so the draws only have an effect as jitter.
  draw: (count) => ({
    file: 'server.mjs',
    find: 'setTimeout(pull, 100)',
    replace: `setTimeout(pull, 100 + ${count} * Math.random())`,
  }),
  scaleTimeouts: (percent) => ({
    file: 'server.mjs',
    find: 'setTimeout(pull, 100)',
    replace: `setTimeout(pull, ${percent})`,
  }),
  delayStart: (ms) => ({
    file: 'server.mjs',
    find: 'let clock = 0;',
    replace: `$& await new Promise((resolve) => setTimeout(resolve, ${ms}));`,
  }),
  log: {
    file: 'server.mjs',
    find: 'log.push(update);',
    replace: "$& appendFileSync(data + '/debug', 'applied\\n');",
  },
};

const HASHICORP_RAFT: Editor = {
  draw: (count) => ({
    file: `${RAFT}/util.go`,
    find: 'rand.Seed(newSeed())',
    replace: `$&${'; rand.Int63()'.repeat(count)}`,
  }),
  scaleTimeouts: (percent) => ({
    file: 'kv.go',
    find: 'flag.Parse()',
    replace: `$&; config.ElectionTimeout = config.ElectionTimeout * ${percent} / 100`,
  }),
  delayStart: (ms) => ({
    file: 'kv.go',
    find: 'flag.Parse()',
    replace: `$&; time.Sleep(${ms} * time.Millisecond)`,
  }),
  log: { file: 'kv.go', find: '"INFO"', replace: '"DEBUG"' },
};

const PYSYNCOBJ: Editor = {
  draw: (count) => ({
    file: 'kv.py',
    find: 'store = Store()',
    replace: `import random${'; random.random()'.repeat(count)}\n$&`,
  }),
  scaleTimeouts: (percent) => ({
    file: 'kv.py',
    find: 'super().__init__(',
    replace: `conf.raftMinTimeout *= ${percent / 100}; conf.raftMaxTimeout *= ${percent / 100}; $&`,
  }),
  delayStart: (ms) => ({
    file: 'kv.py',
    find: 'store = Store()',
    replace: `import time; time.sleep(${ms / 1000})\n$&`,
  }),
  log: { file: 'kv.py', find: 'reply = {}', replace: "$&; say(f'request {self.path}')" },
};

/** Ten changes of a subject, by name. The first few already differ in kind. */
export function harmlessEdits({ library }: Subject): [name: string, edits: Edit[]][] {
  const { draw, scaleTimeouts, delayStart, log } =
    library === undefined ? GOSSIP : library.to === RAFT ? HASHICORP_RAFT : PYSYNCOBJ;
  return Object.entries({
    'draw-1': [draw(1)],
    'timeouts-110': [scaleTimeouts(110)],
    'start-700ms': [delayStart(700)],
    log: [log],
    'draw-2': [draw(2)],
    'timeouts-90': [scaleTimeouts(90)],
    'draw-7': [draw(7)],
    'start-30ms': [delayStart(30)],
    'timeouts-103': [scaleTimeouts(103)],
    combined: [draw(3), log, delayStart(150)],
  });
}
