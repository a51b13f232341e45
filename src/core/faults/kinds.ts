/**
 * Declares every kind of fault and repair. The types, script schemas, repairs, wording and per-world support are
 * all derived from this table. CONTRIBUTING.md explains how to add a kind.
 */

/** The type of a field, or a list of its allowed values. A trailing `?` marks an optional field. Times are in nanoseconds. */
export type Field = FieldType | `${FieldType}?` | readonly string[];

export type FieldType =
  | 'node'
  | 'grudge'
  | 'links'
  | 'link policy'
  | 'time'
  | 'number'
  | 'probability'
  | 'count'
  | 'index'
  | 'boolean'
  | 'text'
  | 'lies';

/** The world implementations that inject faults. `simulator` also covers the virtual world. */
export type FaultInjector = 'simulator' | 'linux' | 'stdio' | 'running';

interface Declaration {
  /** The effect, as a sentence without a subject. */
  readonly about: string;
  readonly fields: Readonly<Record<string, Field>>;
  /** For each world: true if it supports this kind, otherwise the reason why not. */
  readonly worlds: Readonly<Record<FaultInjector, true | string>>;
  /**
   * The event in a timeline, after the name of its node, if any. `{details}` stands for all fields, and `{fsync}` for
   * one field. Default: the kind and its fields.
   */
  readonly phrase?: string;
}

/**
 * State that a fault destroys, and its repair does not bring back: open connections, the memory of the node's processes, its
 * unsynced writes, or durable data.
 */
export type Loss = 'connections' | 'memory' | 'unsynced' | 'data';

/**
 * A failure of a correct system that a fault may explain, beyond failed requests while the fault is in effect.
 *
 * - `stalls`: while it is in effect, a thread of the node may hold a lock for long.
 * - `disk-errors`: the node may stop, or reject requests until it is restarted.
 * - `late-timers`: a timer or a lease may expire later, by the size of the fault.
 */
export type Symptom = 'stalls' | 'disk-errors' | 'late-timers';

interface FaultDeclaration<Kind> extends Declaration {
  /** The name shown in reports. */
  readonly label: string;
  /** The repair that ends this fault. Null if the fault is instantaneous, although its damage may last. */
  readonly repair: Kind | null;
  /** The state in which the fault leaves the node's process. Null if the process keeps running. */
  readonly process: 'killed' | 'paused' | null;
  /** Whether the node counts as faulty from then on, so that checkers must not rely on its behaviour. */
  readonly isFaulty: boolean;
  /** Default: nothing. */
  readonly destroys?: readonly Loss[];
  readonly explains?: Symptom;
  /** The data that the fault may discard while it is in effect: messages, or the writes of a failed sync. */
  readonly drops?: 'messages' | 'writes';
  /** Whether it mainly slows the system down. Timelines merge the slowdowns that begin together. */
  readonly isSlowdown?: true;
  /**
   * The name in findings. It is part of their IDs, so it must never change. `damage` destroys state or breaks an assumption, and
   * each name exposes different bugs. One `delay` can usually replace another. Null if the fault's `operation` names it.
   */
  readonly finding: readonly [effect: 'damage' | 'delay', name: string] | null;
  /** The name after "the" in a sentence. Default: `label`. */
  readonly noun?: string;
  /** The event in the past tense, after the name of the node. Default: the label and the fields. */
  readonly pastPhrase?: string;
  /** The counter in a run's statistics. Default: the fault is not counted. */
  readonly counter?: 'partitions' | 'kills' | 'powerLosses' | 'pauses' | 'clockFaults' | 'diskFaults';
}

type RepairDeclaration = Declaration & {
  readonly [F in Exclude<keyof FaultDeclaration<string>, keyof Declaration>]?: never;
};

function declare<
  const All extends Readonly<Record<keyof All, FaultDeclaration<keyof All> | RepairDeclaration>>,
>(kinds: All): All {
  return kinds;
}

const EVERYWHERE = { simulator: true, linux: true, stdio: true, running: true } as const;
const NO_COMMAND = 'there are no commands for it';
const EXCEPT_RUNNING = { ...EVERYWHERE, running: NO_COMMAND } as const;
const CONNECTION_SUPPORT = {
  ...EVERYWHERE,
  stdio: 'its nodes send messages and have no connections',
} as const;
const CLOCK_SUPPORT = { ...EVERYWHERE, stdio: "all its processes share this machine's clock" } as const;
const DISK_SUPPORT = { ...EXCEPT_RUNNING, stdio: "all its processes share this machine's disk" } as const;
const MEMBERSHIP_SUPPORT = { ...EVERYWHERE, stdio: 'its programs have no command to join or leave' } as const;
const MAINTENANCE_SUPPORT = { ...EVERYWHERE, stdio: 'its programs have no maintenance operations' } as const;
const PROCEDURE_SUPPORT = {
  ...MAINTENANCE_SUPPORT,
  running: 'wipes and procedures do not run on remote hosts',
} as const;
const BYZANTINE_SUPPORT = { ...EXCEPT_RUNNING, stdio: 'external programs cannot be made Byzantine' } as const;

export const NO_SINGLE_PROCESS =
  'a fault can hit a single process only in a system of servers, with --world virtual or linux, or on remote hosts';
const SINGLE_PROCESS_SUPPORT = {
  simulator: true,
  linux: true,
  stdio: NO_SINGLE_PROCESS,
  running: true,
} as const;

export const KINDS = declare({
  'network/cut': {
    about: 'cuts the links of a grudge, in addition to those already cut',
    fields: { grudge: 'grudge', mode: ['drop', 'reset'] },
    label: 'partition',
    repair: 'network/heal',
    process: null,
    isFaulty: false,
    drops: 'messages',
    finding: ['delay', 'partition'],
    phrase: 'the network is cut: {details}',
    counter: 'partitions',
    worlds: EVERYWHERE,
  },
  'network/heal': {
    about: 'heals the links of a grudge, or all links; delay and loss policies remain',
    fields: { grudge: 'grudge?' },
    phrase: 'a partition ends: {details}',
    worlds: EVERYWHERE,
  },
  'network/shape': {
    about: 'sets the packet policy of links; a later policy overrides an earlier one field by field',
    fields: { links: 'links', policy: 'link policy' },
    label: 'slow or lossy links',
    repair: 'network/unshape',
    process: null,
    isFaulty: false,
    drops: 'messages',
    isSlowdown: true,
    finding: ['delay', 'slow links'],
    noun: 'packet loss',
    worlds: EVERYWHERE,
  },
  'network/unshape': {
    about: 'restores the initial policy of these links, or of all links; cuts remain',
    fields: { links: 'links?' },
    worlds: EVERYWHERE,
  },
  // As when a proxy restarts or a phone changes its network.
  'network/reset': {
    about: 'resets all connections over these links; both ends notice, and data in flight is lost',
    fields: { links: 'links' },
    label: 'connections reset',
    repair: null,
    process: null,
    isFaulty: false,
    destroys: ['connections'],
    finding: ['delay', 'connection reset'],
    phrase: 'connections break: {details}',
    worlds: CONNECTION_SUPPORT,
  },
  'clock/step': {
    about: 'shifts the wall clock, but not the monotonic clock',
    fields: { node: 'node', by: 'time' },
    label: 'clock jumps',
    repair: 'clock/reset',
    process: null,
    isFaulty: false,
    explains: 'late-timers',
    finding: ['damage', 'clock skew'],
    counter: 'clockFaults',
    worlds: CLOCK_SUPPORT,
  },
  'clock/drift': {
    about: 'makes both clocks and all timers run `ppm` parts per million too fast',
    fields: { node: 'node', ppm: 'number' },
    label: 'clock drifts',
    repair: 'clock/reset',
    process: null,
    isFaulty: false,
    finding: ['damage', 'clock skew'],
    counter: 'clockFaults',
    worlds: CLOCK_SUPPORT,
  },
  'clock/strobe': {
    about: 'makes the wall clock jump back and forth by `by` every `period`',
    fields: { node: 'node', by: 'time', period: 'time', lasts: 'time' },
    label: 'clock strobes',
    repair: 'clock/reset',
    process: null,
    isFaulty: false,
    explains: 'late-timers',
    finding: ['damage', 'clock skew'],
    counter: 'clockFaults',
    worlds: CLOCK_SUPPORT,
  },
  'clock/reset': {
    about: 'restores the correct time and clock rate',
    fields: { node: 'node' },
    worlds: CLOCK_SUPPORT,
  },
  'process/kill': {
    about:
      'kills the process (SIGKILL); its file writes survive, synced or not. With `forever`, the final healing does not restart it',
    // `afterCalls` delays the kill until the process has made this many more file system calls, so it can strike in mid-operation.
    fields: { node: 'node', forever: 'boolean?', afterCalls: 'count?' },
    label: 'killed',
    repair: 'process/start',
    process: 'killed',
    isFaulty: true,
    destroys: ['connections', 'memory'],
    finding: ['damage', 'kill'],
    noun: 'kill',
    phrase: 'is killed{afterCalls}',
    pastPhrase: 'was killed',
    counter: 'kills',
    worlds: EVERYWHERE,
  },
  'process/start': {
    about: 'restarts a dead process from its disk; has no effect on a live process',
    fields: { node: 'node' },
    phrase: 'is started again',
    worlds: EVERYWHERE,
  },
  'process/pause': {
    about: 'suspends the process until it is resumed; the process is not notified',
    fields: { node: 'node' },
    label: 'paused',
    repair: 'process/resume',
    process: 'paused',
    isFaulty: false,
    explains: 'stalls',
    finding: ['delay', 'pause'],
    phrase: 'is paused',
    pastPhrase: 'was paused',
    counter: 'pauses',
    worlds: EVERYWHERE,
  },
  'process/resume': {
    about: 'resumes a paused process',
    fields: { node: 'node' },
    phrase: 'is resumed',
    worlds: EVERYWHERE,
  },
  'process/kill-one': {
    about:
      "kills one of the node's processes (SIGKILL), or the descendant of that process that `child` selects",
    fields: { node: 'node', process: 'text', child: 'index?' },
    label: 'one process killed',
    repair: 'process/restore',
    process: null,
    isFaulty: true,
    destroys: ['connections', 'memory'],
    explains: 'stalls',
    finding: ['damage', 'kill'],
    noun: 'kill',
    counter: 'kills',
    worlds: SINGLE_PROCESS_SUPPORT,
  },
  'process/pause-one': {
    about:
      "suspends one of the node's processes (SIGSTOP), or the descendant of that process that `child` selects",
    fields: { node: 'node', process: 'text', child: 'index?' },
    label: 'one process paused',
    repair: 'process/restore',
    process: null,
    isFaulty: false,
    explains: 'stalls',
    finding: ['delay', 'pause'],
    noun: 'pause',
    counter: 'pauses',
    worlds: SINGLE_PROCESS_SUPPORT,
  },
  'process/restore': {
    about:
      'resumes single processes; if a declared process was killed, it kills the rest of the node, which can then be started',
    fields: { node: 'node' },
    worlds: SINGLE_PROCESS_SUPPORT,
  },
  'process/lie': {
    about: 'makes the node Byzantine: it falsifies or withholds this share of its messages',
    fields: { node: 'node', lies: 'lies', share: 'probability' },
    label: 'Byzantine',
    repair: 'process/honest',
    process: null,
    isFaulty: true,
    finding: ['damage', 'Byzantine node'],
    worlds: BYZANTINE_SUPPORT,
  },
  'process/honest': {
    about: 'ends the Byzantine behavior of the node',
    fields: { node: 'node' },
    worlds: BYZANTINE_SUPPORT,
  },
  'members/leave': {
    about:
      'removes the node from the cluster membership. For servers, `via` receives the request, `overlaps` does not wait for other changes, `keepsRunning` does not stop the removed node, and `once` never repeats or undoes the request',
    fields: { node: 'node', via: 'node?', overlaps: 'boolean?', keepsRunning: 'boolean?', once: 'boolean?' },
    label: 'member removed',
    repair: 'members/join',
    process: null,
    isFaulty: false,
    finding: ['damage', 'membership change'],
    worlds: MEMBERSHIP_SUPPORT,
  },
  'members/join': {
    about: 'adds the node to the cluster again',
    fields: { node: 'node' },
    worlds: MEMBERSHIP_SUPPORT,
  },
  'maintenance/run': {
    about: 'starts a maintenance operation that the system declares, such as a compaction',
    fields: { node: 'node', operation: 'text' },
    label: 'maintenance',
    repair: null,
    process: null,
    isFaulty: false,
    finding: null,
    phrase: 'begins maintenance: {operation}',
    worlds: MAINTENANCE_SUPPORT,
  },
  'maintenance/restart': {
    about: 'shuts the servers down gracefully, and restarts them',
    fields: { node: 'node' },
    label: 'graceful restart',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['connections', 'memory'],
    finding: ['damage', 'restart'],
    phrase: 'is restarted gracefully',
    worlds: MAINTENANCE_SUPPORT,
  },
  'maintenance/upgrade': {
    about:
      "restarts the servers gracefully in another version: `current`, `previous`, a directory, or empty for the machine's. With `staysDown`, it only stops them",
    fields: { node: 'node', version: 'text', staysDown: 'boolean?' },
    label: 'upgrade',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['connections', 'memory'],
    finding: ['damage', 'upgrade'],
    phrase: 'is upgraded to {version}',
    worlds: { ...MAINTENANCE_SUPPORT, running: 'Momus does not choose the version on remote hosts' },
  },
  // The system claims to repair this loss from other nodes. So it does not destroy `data`, which would excuse failures.
  'maintenance/wipe': {
    about: 'kills the node, empties its data directory and starts it again; the node must then catch up',
    fields: { node: 'node' },
    label: 'disk replaced',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['connections', 'memory'],
    finding: ['damage', 'replaced disk'],
    phrase: 'returns with an empty disk',
    worlds: PROCEDURE_SUPPORT,
  },
  'maintenance/procedure': {
    about: 'starts a procedure that the system declares, which may stop any node',
    fields: { node: 'node', operation: 'text' },
    label: 'procedure',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['connections', 'memory'],
    finding: null,
    phrase: 'begins the procedure {operation}',
    worlds: PROCEDURE_SUPPORT,
  },
  'disk/lose-unsynced': {
    about:
      'cuts the power: the process ends, and its unsynced writes are lost, cut to a prefix, torn inside a record, or reduced to any subset that the file system allows',
    // `state` selects one of the possible crash states by index, instead of a random state. `spares` has the patterns of the files
    // that the kernel has just written back; reductions use it to find the files whose loss a failure needs.
    fields: {
      node: 'node',
      fate: ['lost', 'prefix', 'torn', 'subset'],
      afterCalls: 'count?',
      state: 'index?',
      spares: 'text?',
    },
    label: 'power loss',
    repair: 'process/start',
    process: 'killed',
    isFaulty: true,
    destroys: ['connections', 'memory', 'unsynced'],
    finding: ['damage', 'power loss'],
    phrase: 'loses power{afterCalls}: {fate}',
    pastPhrase: 'lost power and its unsynced data',
    counter: 'powerLosses',
    worlds: { ...DISK_SUPPORT, running: true },
  },
  'disk/bit-flip': {
    about: 'flips one bit in a data file. `file` is a glob or a part of the path; empty: any data file',
    fields: { node: 'node', file: 'text' },
    label: 'bit flip',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['data'],
    finding: ['damage', 'corruption'],
    counter: 'diskFaults',
    worlds: DISK_SUPPORT,
  },
  'disk/corrupt': {
    about:
      'truncates a data file, or makes one of its blocks misdirected, stale or unreadable. `file` is as for `disk/bit-flip`',
    fields: { node: 'node', how: ['truncate', 'misdirected', 'stale', 'unreadable'], file: 'text' },
    label: 'data corrupted',
    repair: null,
    process: null,
    isFaulty: true,
    destroys: ['data'],
    finding: ['damage', 'corruption'],
    noun: 'disk corruption',
    counter: 'diskFaults',
    worlds: DISK_SUPPORT,
  },
  'disk/eio': {
    about:
      'makes writes and syncs fail with EIO, each with this probability; a failed sync drops the data. `share`: in traced programs, only the syncs of this share of the files fail',
    fields: { node: 'node', probability: 'probability', share: 'probability?' },
    label: 'disk errors',
    repair: 'disk/heal',
    process: null,
    isFaulty: true,
    explains: 'disk-errors',
    drops: 'writes',
    finding: ['damage', 'disk error'],
    noun: 'disk error',
    phrase: 'has a disk that fails {probability} of {share}',
    counter: 'diskFaults',
    worlds: DISK_SUPPORT,
  },
  'disk/enospc': {
    about: 'fails calls that need space with ENOSPC',
    fields: { node: 'node' },
    label: 'disk full',
    repair: 'disk/heal',
    process: null,
    isFaulty: true,
    explains: 'disk-errors',
    finding: ['damage', 'full disk'],
    phrase: 'has a full disk',
    counter: 'diskFaults',
    worlds: { ...DISK_SUPPORT, running: true },
  },
  'disk/slow': {
    about: 'delays each sync by `fsync`',
    fields: { node: 'node', fsync: 'time' },
    label: 'slow disk',
    repair: 'disk/heal',
    process: null,
    isFaulty: false,
    explains: 'stalls',
    isSlowdown: true,
    finding: ['delay', 'slow disk'],
    phrase: 'has a slow disk: {fsync} extra per sync',
    counter: 'diskFaults',
    worlds: DISK_SUPPORT,
  },
  'disk/heal': {
    about: 'makes the disk work again; lost or damaged data is not restored',
    fields: { node: 'node' },
    worlds: { ...DISK_SUPPORT, running: true },
  },
});

/** The name of a kind of fault or repair, such as `disk/lose-unsynced`. */
export type FaultKind = keyof typeof KINDS;

/** Every kind of fault and repair. */
export const FAULT_KINDS = Object.keys(KINDS) as FaultKind[];

/** Returns the declaration of a fault kind. Returns undefined for repairs and for unknown kinds, such as those in imported histories. */
export function findFaultDeclaration(kind: string): FaultDeclaration<FaultKind> | undefined {
  if (!Object.hasOwn(KINDS, kind)) return undefined;
  const declared: FaultDeclaration<FaultKind> | RepairDeclaration = KINDS[kind as FaultKind];
  return declared.label === undefined ? undefined : declared;
}

/** Whether faults of this kind destroy something. False for repairs and for unknown kinds. */
export function destroys(kind: string, loss: Loss): boolean {
  return findFaultDeclaration(kind)?.destroys?.includes(loss) ?? false;
}

/** Whether faults of this kind may explain a symptom. False for repairs and for unknown kinds. */
export function explains(kind: string, symptom: Symptom): boolean {
  return findFaultDeclaration(kind)?.explains === symptom;
}

/** Whether faults of this kind end the node's processes without a shutdown. */
export function killsProcess(kind: string): boolean {
  return findFaultDeclaration(kind)?.process === 'killed';
}

/** Whether faults of this kind may lose writes that were not yet synced. */
export function losesUnsyncedWrites(kind: string): boolean {
  return destroys(kind, 'unsynced') || findFaultDeclaration(kind)?.drops === 'writes';
}
