import { DEFAULT_TRIALS } from '../../world/interleaving.ts';
import { formatDuration, SECOND } from '../../world/nanos.ts';
import { own } from '../../world/own.ts';
import { unsupportedSemantics } from '../../world/semantics.ts';
import { NETWORK_MODELS, NODE_MODELS, TIMING_MODELS } from '../../world/system-model.ts';
import { AUTO, WORLD_KINDS } from '../../world/world.ts';
import { parseNemeses, parseNemesis } from '../nemesis-text.ts';
import type { SchemaParts, Setting } from './setting.ts';
import { numberIn, parametersIn, reasonsIn, seedIn } from './typed-text.ts';

/** Schema of a duration. `plainValue` recognizes duration settings by this function's identity. */
const duration = (parts: SchemaParts) => parts.duration;

/**
 * All settings, in the order in which specs store them. The order matters, since test IDs are hashes of specs. A dotted name
 * such as `model.timing` is nested. Specs omit a setting that has its default value, so that older releases can read them;
 * `beyondModel` and `failFast` predate this rule.
 */
export const SETTINGS = {
  system: { type: ({ z }) => z.string(), inFunctions: true },
  bugs: {
    type: ({ z }) => z.array(z.string()).readonly(),
    inFunctions: 'host(name).start(...)',
    flag: '--bug <name>',
    help: 'enable this seeded bug; may be repeated',
    repeated: true,
    read: (text: readonly string[]) => text.flatMap((names) => names.split(',')),
  },
  systemParameters: {
    type: ({ parameters }) => parameters,
    inFunctions: true,
    flag: '--param <name=value>',
    help: 'a parameter of the system, or of a test that declares it; may be repeated',
    repeated: true,
    read: parametersIn,
    listedAfter: 'timeout',
  },
  workload: {
    type: ({ z }) => z.string(),
    inFunctions: true,
    flag: '--workload <name>',
    help: "a workload's name or file, with optional parameters: name:keys=5,reads=2",
    read: (text: string) => parseNemesis(text).name,
  },
  workloadParameters: {
    type: ({ parameters }) => parameters,
    inFunctions: '--param name=value, for parameters that it declares',
    flag: '--workload <name>',
    read: (text: string) => parseNemesis(text).parameters,
  },
  nemeses: {
    type: ({ nemeses }) => nemeses,
    inFunctions: 'faults({ kill: true })',
    flag: '--nemesis <names>',
    help: 'nemeses to run, by name or file: a,b:interval=5s,kinds=x+y, or none',
    repeated: true,
    read: (text: readonly string[]) => text.flatMap(parseNemeses),
  },
  nodes: {
    type: ({ count }) => count('nodes', 1_000),
    default: 5,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'host(name)',
    flag: '--nodes <n>',
    help: 'number of nodes',
    read: numberIn,
  },
  concurrency: {
    type: ({ count }) => count('clients', 10_000),
    default: 10,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'record(...)',
    flag: '--concurrency <n>',
    help: 'number of client threads',
    read: numberIn,
  },
  rate: {
    type: ({ rate }) => rate,
    default: 100,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'record(...)',
    flag: '--rate <n>',
    help: 'total operations per second',
    read: numberIn,
  },
  burst: {
    type: ({ z }) => z.int().min(0).max(1_000),
    default: 0,
    inCampaigns: true,
    inFunctions: 'record(...)',
    flag: '--burst <n>',
    help: 'all clients perform about n operations back to back, then pause to keep the rate; most faults wait for a burst',
    usually: '0, for evenly spaced operations',
    read: numberIn,
  },
  timeLimit: {
    type: duration,
    default: 30 * SECOND,
    bySystem: true,
    inCampaigns: true,
    inFunctions: true,
    flag: '--time-limit <time>',
    help: 'duration of the workload and the faults',
  },
  recovery: {
    type: duration,
    default: 0,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'sleep(...)',
    flag: '--recovery <time>',
    help: 'how long the workload continues after all faults are healed',
    usually: 'the liveness bound of the system',
  },
  settle: {
    type: duration,
    default: 10 * SECOND,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'sleep(...)',
    flag: '--settle <time>',
    help: 'quiet time before the final reads',
    usually: 'the liveness bound of the system, or 10s',
  },
  timeout: {
    type: duration,
    default: 5 * SECOND,
    bySystem: true,
    inCampaigns: true,
    inFunctions: 'record(...)',
    flag: '--timeout <time>',
    help: 'how long a client waits for a response',
  },
  failover: {
    type: duration,
    default: 0,
    inCampaigns: true,
    inFunctions: 'faults(...)',
    flag: '--failover <time>',
    help: 'how long the system takes to replace its leader; scales the faults of the churn nemesis',
    usually: '1s; a general campaign measures it',
  },
  seed: {
    type: ({ seed }) => seed,
    inFunctions: true,
    flag: '--seed <seed>',
    help: 'a number or a string',
    usually: 'a random seed, which is printed',
    read: seedIn,
    listedAfter: 'linux.transport',
  },
  'model.network': {
    type: ({ oneOf }) => oneOf(NETWORK_MODELS),
    inFunctions: 'faults(...)',
    flag: '--network <model>',
    help: `network model: ${NETWORK_MODELS.join(', ')}`,
  },
  'model.nodes': {
    type: ({ oneOf }) => oneOf(NODE_MODELS),
    inFunctions: 'faults(...)',
    flag: '--node-faults <model>',
    help: `node model: ${NODE_MODELS.join(', ')}`,
  },
  'model.timing': {
    type: ({ oneOf }) => oneOf(TIMING_MODELS),
    inFunctions: 'faults(...)',
    flag: '--timing <model>',
    help: `timing model: ${TIMING_MODELS.join(', ')}`,
  },
  'model.clockError': {
    type: duration,
    inFunctions: 'faults(...)',
    flag: '--clock-error <time>',
    help: 'maximum offset of a wall clock from true time',
  },
  beyondModel: {
    type: ({ z }) => z.boolean(),
    inCampaigns: true,
    inFunctions: 'faults(...)',
    flag: '--beyond-model',
    help: 'allow faults outside the system model; the verdict reports them',
  },
  failFast: {
    type: ({ z }) => z.boolean(),
    inFunctions: true,
    flag: '--fail-fast',
    help: 'stop a run as soon as a violation is detected',
    listedAfter: 'fewSuccesses',
  },
  fewSuccesses: {
    type: ({ z }) => z.boolean(),
    default: false,
    inFunctions: true,
    flag: '--few-successes',
    help: 'accept a run in which hardly any operation succeeded',
  },
  strict: {
    type: ({ z }) => z.boolean(),
    default: false,
    inCampaigns: true,
    inFunctions: true,
    flag: '--strict',
    help: 'treat any blind spot, such as an incomplete search, as unknown (exit code 2)',
  },
  accept: {
    type: ({ accept }) => accept,
    inCampaigns: true,
    inFunctions: true,
    flag: '--accept <name=reason>',
    help: 'accept a blind spot or a group of them, so that the test passes; may be repeated',
    repeated: true,
    read: reasonsIn,
  },
  sabotage: {
    type: ({ z }) => z.string(),
    default: 'none',
    inFunctions: true,
    flag: '--sabotage <kind:target>',
    help: 'run one mutant of --mutate, such as old-data:db; the run is not stored',
  },
  checkers: {
    type: ({ z }) => z.array(z.string()).readonly(),
    inFunctions: 'check(...)',
    flag: '--checker <name>',
    help: 'an additional checker, by name or file; may be repeated',
    repeated: true,
    listedAfter: 'nemeses',
  },
  /** A fixed schedule of operations and faults, used instead of generating them. */
  script: { type: ({ script }) => script, inFunctions: true },
  /** The moment from which the run uses different random numbers, and their seed. */
  branch: { type: ({ branch }) => branch, inFunctions: true },
  /** How a guided search timed the run's faults, and the moments at which it reseeded the run. */
  steering: { type: ({ steering }) => steering, inFunctions: true },
  /** The faults that a campaign's earlier runs tried at each site, for the `sites` nemesis. */
  triedSites: { type: ({ z }) => z.record(z.string(), z.string().regex(/^\d+r?$/)), inFunctions: true },
  /** The crash state of a run from a crash-point search. */
  crash: { type: ({ crash }) => crash, inFunctions: true },
  interleave: {
    type: ({ z, count }) =>
      z.union([z.boolean(), count('trials', 1_000_000)], 'expected true, false or a number of trials'),
    inCampaigns: true,
    inFunctions: true,
    flag: '--interleave [n]',
    help: `run the requests of a sequential test concurrently and interrupted, and compare with serial runs; --interleave=n makes about n trials`,
    usually: String(DEFAULT_TRIALS),
    joined: true,
    read: (text: string | true) => (text === true || text === '' ? true : numberIn(text)),
  },
  /** One run of a search of interleavings. */
  trial: { type: ({ trial }) => trial, inFunctions: true },
  /** Kinds of anomalies that the run showed when it was saved. */
  anomalies: { type: ({ z }) => z.array(z.string()).readonly(), inFunctions: true },
  /** The faults and positions of the saved run, and the failure rate of other seeds at that time. */
  recorded: {
    type: ({ z, settings, faults, recipe, duration: time }) =>
      settings({
        failed: z.int().min(0).optional(),
        runs: z.int().min(1).max(10_000_000).optional(),
        cost: time.optional(),
        served: z.int().min(0).optional(),
        afterRestart: z.array(z.array(z.string()).readonly()).readonly().optional(),
        recipe: recipe.optional(),
        script: settings({ failed: z.int().min(0), runs: z.int().min(1), cost: time }).optional(),
        errors: z.array(z.string()).readonly().optional(),
        symptoms: z.array(z.string()).readonly().optional(),
        source: z.string().optional(),
        crashPoint: settings({ host: z.string(), action: z.string() }).optional(),
        missedSites: z.array(z.string()).readonly().optional(),
        beforeBranch: z.string().optional(),
        calls: z
          .array(settings({ call: z.string(), after: z.string().optional() }).nullable())
          .readonly()
          .optional(),
        faults: faults.optional(),
      }).refine(({ failed = 0, runs = failed }) => failed <= runs, '"failed" cannot exceed "runs"'),
    inFunctions: true,
  },
  world: {
    type: ({ oneOf }) => oneOf([AUTO, ...WORLD_KINDS]),
    inFunctions: true,
    flag: '--world <world>',
    help: 'where the test runs: auto (Momus chooses); sim (all simulated); virtual (all traced, in virtual time); linux (real time); running (your hosts)',
    usually: 'auto',
  },
  /** The stamp of the release that recorded the spec. It selects nothing: `resolveSpec` replaces it. */
  semantics: {
    type: ({ z }) =>
      z.number().refine((version) => unsupportedSemantics(version) === undefined, {
        error: ({ input }) => unsupportedSemantics(input),
      }),
    inCampaigns: true,
    inFunctions: true,
  },
  /** Addresses of the hosts on which Momus starts a system of servers, one for each node. */
  hosts: {
    type: ({ z }) => z.array(z.string()).readonly(),
    inFunctions: 'running: { hosts: ... }',
    flag: '--host <address>',
    help: 'running world: the host of a node, such as ssh://root@db1.test; may be repeated',
    repeated: true,
  },
  /** The model that decides what a power loss or a failed fsync may lose. */
  fileSystem: {
    type: ({ oneOf }) => oneOf(['auto', 'ext4', 'xfs', 'btrfs', 'posix']),
    default: 'auto',
    inCampaigns: true,
    inFunctions: true,
    flag: '--file-system <name>',
    help: 'the file system that disk faults model: ext4, xfs, btrfs or posix',
    usually: 'ext4 or xfs, by seed',
  },
  /** Where threads of traced programs can be preempted: only at system calls, or also between instructions. */
  switches: {
    type: ({ oneOf }) => oneOf(['calls', 'instructions']),
    default: 'calls',
    inFunctions: true,
    flag: '--switches <kind>',
    help: 'traced programs: switch threads at their system calls, or between instructions, too',
    usually: 'calls',
  },
  /** How the next thread of a traced program is chosen: uniformly, by priority, or with stalls. */
  schedule: {
    type: ({ oneOf }) => oneOf(['uniform', 'priorities', 'stalls']),
    default: 'uniform',
    inFunctions: true,
    flag: '--schedule <kind>',
    help: 'traced programs: threads take turns uniformly, by random priorities (PCT), or with stalls as on a busy machine',
    usually: 'uniform',
  },
  cores: {
    type: ({ count }) => count('cores', 16),
    default: 1,
    inCampaigns: true,
    inFunctions: true,
    flag: '--cores <n>',
    help: 'traced programs: the number of CPU cores that each host reports',
    read: numberIn,
  },
  syncAtStart: {
    type: ({ z }) => z.boolean(),
    default: false,
    inCampaigns: true,
    inFunctions: "host(...).run('sync')",
    flag: '--sync-at-start',
    help: 'traced servers: sync all disks once the servers are ready, as if they had been running for a while',
  },
  bootSeed: {
    type: ({ z }) => z.string(),
    default: '',
    inFunctions: 'the option slowStart',
    flag: '--boot-seed <seed>',
    help: 'traced servers: the seed until the servers are ready, so that runs can share a snapshot of that moment',
    usually: 'derived from the seed',
  },
  upgradeFrom: {
    type: ({ z }) => z.string(),
    default: '',
    inFunctions: 'host(name).start(...)',
    flag: '--upgrade-from <dir>',
    help: 'real servers: start the nodes in the release in this directory, for the maintenance nemesis to upgrade',
    usually: 'none',
  },
  /** Lengthens the load of a function test in virtual time; see `Stretch`. `momus regress` looks for a delayed bug with it. */
  stretch: { type: ({ z }) => z.int().min(1).max(100), default: 1, inFunctions: true },
  /** Ignored. Specs of the first releases have it. */
  looks: { type: ({ oneOf }) => oneOf(['free', 'timed']), inFunctions: true },
  /**
   * The programs of a function test that are traced instead of simulated: none, a list, or every program that the simulator
   * cannot run faithfully. A stored spec lists their names, so that its run is the same on other machines.
   */
  traced: {
    type: ({ z }) => z.union([z.enum(['none', 'as needed']), z.array(z.string()).readonly()]),
    default: 'none',
    inFunctions: true,
  },
  /** How many of a function test's initial `start` and `run` calls use a shared seed. A stored spec records it, so that a replay need not measure it. */
  sharedStarts: { type: ({ z }) => z.int().min(0), inFunctions: true },
  /**
   * Maps each image name in the Compose files to a digest (`postgres@sha256:...`), or to an ID (`sha256:...`) if no registry has
   * the image. A stored spec records them, so that its run uses the same images even after a tag has moved.
   */
  images: { type: ({ z }) => z.record(z.string(), z.string()).readonly(), inFunctions: true },
  /** The shell variables that a test's modules and Compose files read, except secrets. A stored spec records them, so that it replays in any shell. */
  variables: { type: ({ z }) => z.record(z.string(), z.string().nullable()).readonly(), inFunctions: true },
  /** Whether network faults also hit the clients' links. With `healthy` they never do, as with Jepsen's control node. */
  'linux.clientNetwork': {
    type: ({ oneOf }) => oneOf(['healthy', 'faulty']),
    default: 'healthy',
    inFunctions: 'host(name)',
    flag: '--client-network <kind>',
    help: 'real servers: healthy, or faulty to apply network faults to clients too',
  },
  /** Whether data is stored on a fault-injecting disk, or on the machine's own disk. */
  'linux.disk': {
    type: ({ oneOf }) => oneOf(['faulty', 'plain']),
    default: 'faulty',
    inFunctions: 'host(name)',
    flag: '--disk <kind>',
    help: 'linux world: faulty, or plain to disable disk faults',
  },
  'linux.capture': {
    type: ({ z }) => z.boolean(),
    default: false,
    inFunctions: 'host(name)',
    flag: '--capture',
    help: 'linux world: capture packets in packets.pcap',
    listedAfter: 'linux.transport',
  },
  /** The transport of messages between actors. It does not apply to servers. */
  'linux.transport': {
    type: ({ oneOf }) => oneOf(['tcp', 'udp']),
    default: 'tcp',
    inFunctions: 'host(name)',
    flag: '--transport <kind>',
    help: 'linux world: transport between actors, tcp or udp',
  },
} as const satisfies Readonly<Record<string, Setting>>;

export type Settings = typeof SETTINGS;
export type SettingName = keyof Settings;

/** Schema of a setting. */
export type SchemaOf<Name extends SettingName> = ReturnType<Settings[Name]['type']>;

/** All settings with their names. */
export const ALL_SETTINGS = Object.entries(SETTINGS) as readonly (readonly [SettingName, Setting])[];

/** Converts a value to its form on the command line and in spec files, where durations have units. */
export function plainValue(name: string, value: unknown): unknown {
  return own<Setting>(SETTINGS, name)?.type === duration ? formatDuration(value as number) : value;
}

/** Strips the argument from a flag: `--nodes <n>` becomes `--nodes`. */
export function flagName(flag: string): string {
  return flag.split(' ')[0]!;
}
