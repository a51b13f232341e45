import type { Typed } from './flag.ts';

/** Sets the exit code of the process. */
export type SetExitCode = (code: number) => void;

export const THREADS = 'worker threads (default: usually one per core)';
const ONE_LINE = 'print one line of JSON';

export const STORE = {
  '--store <dir>': { help: 'directory where runs are stored', default: '.momus' },
} as const;

export const IN_CONTAINER_FLAG = '--in-container';
export const IN_CONTAINER = {
  [IN_CONTAINER_FLAG]: 'run in a Linux container (default: on macOS and Windows, if the command needs Linux)',
} as const;

export const AT = {
  '--host <host>': 'host to run the command on (default: the only host)',
  '--eval [expression]':
    "evaluate an expression in the host's simulated Node.js program, with its module variables in scope; without one, start a REPL",
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type AtFlags = Typed<typeof AT>;

const STRICT = {
  '--strict': 'treat any blind spot, such as an incomplete search, as unknown (exit code 2)',
} as const;

/** The flags of the commands that group failures into findings. */
export const FINDING_REPORTS = {
  '--known <file.yaml>': 'fail only on findings that this file does not list',
  '--update-known <file.yaml>': 'like --known, but create the file or add the new findings to it',
  '--junit <file.xml>': 'write the findings as a JUnit XML report',
  '--sarif <file.sarif>': 'write the findings as SARIF 2.1.0, for code scanning',
} as const;

export const CAMPAIGN = {
  '--seeds <n>': 'without a file: runs per system and workload (default: 5; for a server, no limit)',
  '--seed <n>': 'for a server: the first seed (default: 1, or the next after an earlier campaign)',
  '--budget <time>':
    'how long to run (default: stop.time of a campaign file; for a server 10m, or no limit with --seeds)',
  '--workload <name>': {
    help: 'for a server: run only this workload, built in or a file; may be repeated',
    repeated: true,
  },
  '--param <name=value>': { help: 'for a server: a parameter of every run; may be repeated', repeated: true },
  '--nodes <sizes>':
    'for a server: the cluster sizes, such as 7 or 3,5 (default: all that it permits, up to 7)',
  '--keep-config': 'for a server: use only its defaults and --param; draw no variants or settings',
  '--upgrade-from <dir>': 'for a server: also test upgrades from the release in this directory',
  '--threads <n>': THREADS,
  '--queue <url>': 'distribute the runs to workers through this Redis or Valkey server: redis://host:6379',
  '--fresh': 'start over instead of resuming an interrupted campaign',
  ...FINDING_REPORTS,
  ...STRICT,
  ...STORE,
  '--no-report': 'write no HTML reports (by default the campaign and each new finding get one)',
  '--json': 'print a line of JSON for each test, and one for each finding',
  ...IN_CONTAINER,
} as const;
export type CampaignFlags = Typed<typeof CAMPAIGN>;

export const CHECK = {
  '--checker <name>': 'checker to run; see momus list checkers',
  '--model <name>':
    'object to check for linearizability (register, queue, set, mutex ...) or transactional model (snapshot-isolation, serializable ...)',
  '--initial <json>': 'the initial value of every register, counter, set or list (default: null, 0 or empty)',
  '--initial-keys <json>': 'initial values of individual keys: {"x":0,"1":4}',
  '--format <name>': 'format of the file (default: detected from its name and content)',
  '--tuples <answer>':
    'yes or no: whether values are [key, value] tuples of independent keys (default: detected)',
  '--steps <n>': "the checker's budget of search steps (default: 50000000)",
  '--concurrent-processes':
    'allow concurrent calls by one process, by treating each call as a separate process',
  ...STRICT,
  '--accept <name=reason>': {
    help: 'accept a blind spot or a group of them, so that the history passes; may be repeated',
    repeated: true,
  },
  '--report [file.html]': 'write an HTML report (default: beside the history)',
  '--json': ONE_LINE,
} as const;
export type CheckFlags = Typed<typeof CHECK>;

export const CONFIRM = {
  '--times <n>': { help: 'number of runs in real time', default: '12' },
  '--script <file.mjs>': 'write and run a plain Node.js script that reproduces the failure without Momus',
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type ConfirmFlags = Typed<typeof CONFIRM>;

export const CONVERT = {
  '--format <name>': 'format of the input file (default: detected from its name and content)',
  '--force': 'overwrite the output file if it exists',
} as const;
export type ConvertFlags = Typed<typeof CONVERT>;

export const DIFF = {
  '--report [file.html]': 'write an HTML report with both runs side by side (default: RUN-OTHER.html)',
  '--json': ONE_LINE,
  ...STORE,
} as const;
export type DiffFlags = Typed<typeof DIFF>;

export const DOCTOR = {
  '--install': 'install missing Debian packages (needs root) and npm packages',
  '--clean': {
    help: 'only clean up after runs whose controller was killed (needs root)',
    conflicts: 'install',
  },
  '--host <address>': {
    help: 'check this host instead, such as ssh://root@db1.test; may be repeated',
    repeated: true,
    conflicts: 'clean',
  },
  '--production': 'with --host: proceed even if the host looks like production',
  '--json': ONE_LINE,
  [IN_CONTAINER_FLAG]: {
    help: 'check the container that Momus runs in; --install builds it, --clean removes its images and volumes (default: on macOS and Windows)',
    conflicts: 'host',
  },
} as const;
export type DoctorFlags = Typed<typeof DOCTOR>;

export const EXPLAIN = { '--json': 'print one JSON array' } as const;
export type ExplainFlags = Typed<typeof EXPLAIN>;

export const INIT = { '--dir <dir>': { help: 'directory to write the files to', default: '.' } } as const;
export type InitFlags = Typed<typeof INIT>;

export const IMAGES = { '--json': ONE_LINE } as const;
export type ImagesFlags = Typed<typeof IMAGES>;

export const LOAD_IMAGES = {
  '--name <name>': 'name that compose files use for the image, if the archive has no name or a different one',
} as const;
export type LoadImagesFlags = Typed<typeof LOAD_IMAGES>;

export const LIST = {
  '--campaign <name>': 'list the coverage or the findings of this stored campaign',
  '--json': 'print one JSON array; for coverage, one object',
  ...STORE,
} as const;
export type ListFlags = Typed<typeof LIST>;

export const MAELSTROM = {
  '--bin <file>': { help: 'executable that implements a node', required: true },
  '-w, --workload <name>': {
    help: 'echo, unique-ids, broadcast, g-set, g-counter, pn-counter, lin-kv, txn-list-append, txn-rw-register or kafka',
    default: 'lin-kv',
  },
  '--node-count <n>': 'number of nodes (default: 5)',
  '--concurrency <n>': { help: 'number of clients; 4n means four per node', default: '1n' },
  '--rate <n>': { help: 'total operations per second', default: '5' },
  '--time-limit <seconds>': { help: 'duration of the workload and the faults', default: '60' },
  '--nemesis <faults>': { help: 'partition, kill, pause ... (default: none)', repeated: true },
  '--nemesis-interval <seconds>': 'approximate time between faults',
  '--latency <ms>': { help: 'mean latency of messages between nodes', default: '0' },
  '--latency-dist <kind>': { help: 'constant, uniform or exponential', default: 'constant' },
  '--topology <shape>': {
    help: 'network topology offered to the nodes: grid, line, tree, tree3, tree4, total',
    default: 'grid',
  },
  '--availability <share>': 'total: every request must succeed',
  '--consistency-models <model>': {
    help: 'consistency model that transactions must satisfy',
    default: 'strict-serializable',
  },
  '--key-count <n>': 'number of keys in use at a time',
  '--max-txn-length <n>': 'maximum number of operations in a transaction',
  '--max-writes-per-key <n>': 'maximum number of writes to a key before it is retired',
  '--log-stderr': 'print what the nodes wrote to stderr',
  '--log-net-send': 'record all messages in messages.jsonl',
  '--log-net-recv': 'same as --log-net-send',
  '--world <world>':
    'virtual: in virtual time, so that a seed gives the same run; stdio: in real time; auto: virtual, if this machine supports it',
  '--seed <seed>': 'a number or a string (default: a random seed, which is printed)',
  '--runs <n>': 'number of runs, with consecutive seeds (default: 1)',
  ...STORE,
  '--no-report': 'write no HTML report for a failure',
  '--json': 'print a line of JSON for each run',
  ...IN_CONTAINER,
} as const;
export type MaelstromFlags = Typed<typeof MAELSTROM>;

export const MCP = STORE;
export type McpFlags = Typed<typeof MCP>;

export const REGRESS = {
  '--budget <time>': 'real time after which the runs stop; unfinished tests give exit code 2',
  '--fixed': 'expect every spec to pass (default)',
  '--known': 'expect every spec to fail, and list the specs that no longer do',
  '--known-findings <file.yaml>': 'ignore the violations that this file lists, unless they are the saved bug',
  '--runs <n>':
    'number of further runs that search for each saved bug (default: enough for 99% confidence, within about one CPU minute)',
  '--threads <n>': THREADS,
  ...STRICT,
  '--junit <file.xml>': 'write a JUnit XML report',
  '--sarif <file.sarif>': 'write the failures as SARIF 2.1.0, for code scanning',
  '--json': 'print a line of JSON for each spec',
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type RegressFlags = Typed<typeof REGRESS>;

export const REPLAY = {
  '--runs <n>':
    'after a fix: number of extra runs that confirm the fix, half with the recorded faults (default: as many as fit the budget)',
  '--budget <time>': {
    help: 'real time for the extra runs (default: 2m, and at most 100 runs; with traced programs: 5)',
    conflicts: 'runs',
  },
  ...STORE,
  '--json': ONE_LINE,
  '--report [file.html]': 'write an HTML report with the full trace (default: report.html beside the run)',
  '--diagram <file.svg>': 'draw the space-time diagram of the first violation, or of the first operations',
  '--log': 'print the full trace: messages, timers, disk calls, faults, output, state changes',
  '--inspect [host:port]': {
    help: 'wait for a Node.js debugger; virtual time stops while you step through simulated programs (default: 127.0.0.1:9229)',
    joined: true,
  },
  '--coverage': "report which of the servers' code this run reaches, and write it to coverage/ in the store",
  '--gdb [port]': {
    help: 'wait for gdb on 127.0.0.1, and debug one traced process without changing the run (default: 1234)',
    joined: true,
  },
  '--core [dir]': 'write a core file of each traced process (default: cores beside the run)',
  '--stacks': 'print the stacks of the traced processes; needs gdb',
  '--at <time>': 'when to pause first or write core files, such as 21.3s or violation',
  '--node <node>': 'show or debug only this node; with --inspect: pause first in this node',
  '--process <name>': 'debug only the traced process with this program name or PID',
  '--from <time>': 'with --log: start at this time, such as 21.3s',
  '--to <time>': 'with --log: stop at this time',
  '--bisect': 'for git bisect run: exit code 0 valid, 1 invalid, 125 for anything else',
  ...IN_CONTAINER,
} as const;
export type ReplayFlags = Typed<typeof REPLAY>;

export const SAVE = {
  '--runs <n>': 'only measure the failure rate, in this many runs; 0 saves the run as it is',
  '--budget <time>': {
    help: 'most real time for shrinking, choosing a recipe and measuring it (default: 5m)',
    conflicts: 'runs',
  },
  '--threads <n>': THREADS,
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type SaveFlags = Typed<typeof SAVE>;

export const ACCEPT = {
  '--reason <text>': 'why these findings must not fail the job (required)',
  '--link <url>': 'where they are tracked',
  '--known <file.yaml>': 'the file to create or extend (default: the file of that campaign, or known.yaml)',
  '--campaign <name>': 'take the findings from this stored campaign',
  ...STORE,
} as const;
export type AcceptFlags = Typed<typeof ACCEPT>;

export const SERVE = {
  '--port <n>': 'port to listen on (default: 4747, or a free one)',
  ...STORE,
  [IN_CONTAINER_FLAG]: 'run in a Linux container (not needed: the store is outside the container)',
} as const;
export type ServeFlags = Typed<typeof SERVE>;

export const SHOW = {
  '--json': 'print the run record as JSON; see docs/cli.md',
  '--calls': 'for a finding of --interleave, list all calls instead of the conflicting ones',
  ...STORE,
} as const;
export type ShowFlags = Typed<typeof SHOW>;

export const SHRINK = {
  '--to <file.yaml>': 'file to write the shrunk test to (default: RUN-small.yaml)',
  '--budget <time>': { help: 'real time after which the smallest test so far is kept', default: '15m' },
  '--threads <n>': THREADS,
  '--report [file.html]':
    'write an HTML report that compares the shrunk test with and without its last fault (default: RUN-small.html)',
  '--json': 'print the record of the shrunk test as one line of JSON',
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type ShrinkFlags = Typed<typeof SHRINK>;

export const WHY = {
  '--budget <time>': { help: 'real time after which no further branch starts', default: '5m' },
  '--threads <n>': THREADS,
  '--no-report': 'do not add the result to the HTML report of the run',
  '--json': ONE_LINE,
  ...STORE,
  ...IN_CONTAINER,
} as const;
export type WhyFlags = Typed<typeof WHY>;

export const WORKER = {
  '--queue <url>': { help: 'the Redis or Valkey server: redis://host:6379', required: true },
  '--threads <n>': THREADS,
  '--systems <dir>': 'also run your own systems from this directory (default: only built-in systems)',
  '--real-time': 'also run jobs in the linux and running worlds, which can run any command on this machine',
} as const;
export type WorkerFlags = Typed<typeof WORKER>;
