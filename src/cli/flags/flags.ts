import type { Typed } from './flag.ts';

/** Sets the exit code of the process. */
export type Finish = (code: number) => void;

export const THREADS = 'worker threads (default: one for each core)';
const ONE_LINE = 'print one line of JSON';

export const STORE = { '--store <dir>': { help: 'folder where runs are kept', default: '.momus' } } as const;

export const IN_CONTAINER_FLAG = '--in-container';
export const IN_CONTAINER = {
  [IN_CONTAINER_FLAG]: 'run it in a Linux container (default: on macOS and Windows, where it needs Linux)',
} as const;

export const AT = {
  '--host <host>': 'where the command runs (default: the only host)',
  '--eval [expression]':
    'evaluate it in the simulated Node program of the host, among the variables of its files; without one, each line that you type',
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type AtFlags = Typed<typeof AT>;

const STRICT = { '--strict': 'treat a pass with a blind spot as unknown (exit code 2)' } as const;

export const CAMPAIGN = {
  '--seeds <n>': 'without a file: runs of each correct system with each workload (default: 5)',
  '--threads <n>': THREADS,
  '--queue <url>': 'let the workers at this Redis or Valkey server perform it: redis://host:6379',
  '--fresh': 'begin anew though the last one was interrupted',
  ...STRICT,
  ...STORE,
  '--no-report': 'write no page for failures; else the first of each kind gets one',
  '--json': 'print a line of JSON for each test, and one for each distinct failure',
  ...IN_CONTAINER,
} as const;
export type CampaignFlags = Typed<typeof CAMPAIGN>;

export const CHECK = {
  '--checker <name>': 'which checker; see momus list checkers',
  '--model <name>':
    'linearizability of a register, queue, set, mutex ..., or snapshot-isolation, serializable ...',
  '--initial <json>': 'the initial value of every register or counter (default: null, or 0 for a counter)',
  '--initial-keys <json>': 'what single registers of transactions hold at first: {"x":0,"1":4}',
  '--format <name>': 'the format of the file, where its name and content do not show it',
  '--tuples <answer>':
    'yes or no: whether values are [key, value], each key an object of its own (default: found out)',
  '--steps <n>': 'how much the checker may spend (default: 50000000)',
  '--concurrent-processes':
    'take processes for clients that make several calls at once: each call gets a process of its own',
  '--report [file.html]': 'write a page that shows it, for any browser (default: beside the history)',
  '--json': ONE_LINE,
} as const;
export type CheckFlags = Typed<typeof CHECK>;

export const CONFIRM = {
  '--times <n>': { help: 'how many runs in real time', default: '12' },
  '--script <file.mjs>': 'write a script of plain Node that shows the failure without Momus, and run that',
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type ConfirmFlags = Typed<typeof CONFIRM>;

export const CONVERT = {
  '--format <name>': 'the format of the first file, where its name and content do not show it',
  '--force': 'replace the second file if it exists',
} as const;
export type ConvertFlags = Typed<typeof CONVERT>;

export const DIFF = {
  '--report [file.html]': 'write a page that shows both runs beside each other (default: RUN-OTHER.html)',
  '--json': ONE_LINE,
  ...STORE,
} as const;
export type DiffFlags = Typed<typeof DIFF>;

export const DOCTOR = {
  '--install': 'install what is missing: Debian packages (root), and packages of npm beside Momus',
  '--clean': {
    help: 'only take away what runs left behind whose controller was killed (root)',
    conflicts: 'install',
  },
  '--host <address>': {
    help: 'look at this host instead, such as ssh://root@db1.test; may be repeated',
    repeated: true,
    conflicts: 'clean',
  },
  '--production': 'with --host: though it looks like production',
  '--json': ONE_LINE,
  [IN_CONTAINER_FLAG]: {
    help: 'look at the container in which Momus can run; --install makes it, --clean removes its images and volumes (default: on macOS and Windows)',
    conflicts: 'host',
  },
} as const;
export type DoctorFlags = Typed<typeof DOCTOR>;

export const EXPLAIN = { '--json': 'print one JSON array' } as const;
export type ExplainFlags = Typed<typeof EXPLAIN>;

export const INIT = { '--dir <dir>': { help: 'where to write it', default: '.' } } as const;
export type InitFlags = Typed<typeof INIT>;

export const IMAGES = { '--json': ONE_LINE } as const;
export type ImagesFlags = Typed<typeof IMAGES>;

export const LOAD_IMAGES = {
  '--name <name>': 'how compose files call the image, where the archive has no name for it, or another one',
} as const;
export type LoadImagesFlags = Typed<typeof LOAD_IMAGES>;

export const LIST = { '--json': 'print one JSON array', ...STORE } as const;
export type ListFlags = Typed<typeof LIST>;

export const MAELSTROM = {
  '--bin <file>': { help: 'the program of a node', required: true },
  '-w, --workload <name>': {
    help: 'echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, txn-list-append, txn-rw-register or kafka',
    default: 'lin-kv',
  },
  '--node-count <n>': 'how many nodes (default: 5)',
  '--concurrency <n>': { help: 'clients; 4n: four for each node', default: '1n' },
  '--rate <n>': { help: 'operations a second, all clients together', default: '5' },
  '--time-limit <seconds>': { help: 'how long clients and faults go on', default: '60' },
  '--nemesis <faults>': { help: 'partition, kill, pause ... (default: none)', repeated: true },
  '--nemesis-interval <seconds>': 'about how long between two faults',
  '--latency <ms>': { help: 'how long a message between nodes takes, on the average', default: '0' },
  '--latency-dist <kind>': { help: 'constant, uniform or exponential', default: 'constant' },
  '--topology <shape>': {
    help: 'the neighbours that each node gets: grid, line, tree, tree3, tree4, total',
    default: 'grid',
  },
  '--availability <share>': 'total: every request must succeed',
  '--consistency-models <model>': { help: 'what transactions must keep', default: 'strict-serializable' },
  '--key-count <n>': 'keys in use at a time',
  '--max-txn-length <n>': 'operations of the longest transaction',
  '--max-writes-per-key <n>': 'writes to a key before another takes its place',
  '--log-stderr': 'print what the nodes wrote to stderr',
  '--log-net-send': 'keep all messages, in messages.jsonl',
  '--log-net-recv': 'the same',
  '--world <world>':
    'auto or stdio: in real time; virtual: in virtual time, so that a seed gives the same run',
  '--seed <seed>': 'a number or a text (default: a fresh one, which is printed)',
  '--runs <n>': 'how many runs, each with the next seed (default: 1)',
  ...STORE,
  '--no-report': 'write no page of a failure',
  '--json': 'print a line of JSON for each run',
  ...IN_CONTAINER,
} as const;
export type MaelstromFlags = Typed<typeof MAELSTROM>;

export const MCP = STORE;
export type McpFlags = Typed<typeof MCP>;

export const REGRESS = {
  '--fixed': 'each must pass (default)',
  '--known': 'each must still fail; names those that no longer do',
  '--runs <n>':
    'under how many other seeds a test is tried that no longer fails (default: 100; with traced programs: 5)',
  '--threads <n>': THREADS,
  ...STRICT,
  '--junit <file.xml>': 'write a report as JUnit XML',
  '--sarif <file.sarif>': 'write what failed as SARIF 2.1.0, for code scanning',
  '--json': 'print a line of JSON for each spec',
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type RegressFlags = Typed<typeof REGRESS>;

export const REPLAY = {
  '--runs <n>':
    'after a fix: how many other runs confirm it, half with the recorded faults (default: 100; with traced programs: 5)',
  ...STORE,
  '--json': ONE_LINE,
  '--report [file.html]':
    'write a page that shows all that happened, for any browser (default: report.html beside the run)',
  '--diagram <file.svg>': 'draw the space-time diagram of the first violation, or of the first operations',
  '--log': 'print all that happens: messages, timers, disk calls, faults, output, changes of state',
  '--inspect [host:port]': {
    help: "wait for a debugger of Node's, which steps through simulated programs while time stands still (default: 127.0.0.1:9229)",
    joined: true,
  },
  '--at <time>': 'of the debugger: where it stops first, as in 21.3s, or violation',
  '--node <node>': 'of the log: only what concerns this node; of the debugger: whose code it stops in first',
  '--from <time>': 'of the log: only what happens from this time on, as in 21.3s',
  '--to <time>': 'of the log: only what happens until this time',
  '--bisect': 'for git bisect run: exit code 0 valid, 1 invalid, 125 for anything else',
  ...IN_CONTAINER,
} as const;
export type ReplayFlags = Typed<typeof REPLAY>;

export const SAVE = {
  '--runs <n>':
    'how many other runs measure how often it fails, for the time after a fix (default: 100; with traced programs: 5)',
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type SaveFlags = Typed<typeof SAVE>;

export const SERVE = {
  '--port <n>': 'port to listen on (default: 4747, or a free one)',
  ...STORE,
  [IN_CONTAINER_FLAG]: 'run it in a Linux container; it needs none, since the store lies outside',
} as const;
export type ServeFlags = Typed<typeof SERVE>;

export const SHOW = {
  '--json': 'print its record as JSON; docs/for-agents.md says what it holds',
  ...STORE,
} as const;
export type ShowFlags = Typed<typeof SHOW>;

export const SHRINK = {
  '--to <file.yaml>': 'where the small test is written (default: RUN-small.yaml)',
  '--threads <n>': THREADS,
  '--report [file.html]':
    'write a page that shows it beside the same test without its last fault (default: RUN-small.html)',
  '--json': 'print the record of the small test as one line of JSON',
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type ShrinkFlags = Typed<typeof SHRINK>;

export const WHY = {
  '--threads <n>': THREADS,
  '--no-report': 'leave the page of the run as it is; else it shows the answer and opens at that moment',
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type WhyFlags = Typed<typeof WHY>;

export const WORKER = {
  '--queue <url>': { help: 'the Redis or Valkey server: redis://host:6379', required: true },
  '--threads <n>': THREADS,
  '--systems <dir>': 'also run systems of your own, from files in this folder (default: built-in ones only)',
} as const;
export type WorkerFlags = Typed<typeof WORKER>;
