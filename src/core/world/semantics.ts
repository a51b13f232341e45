/**
 * Versions of the simulation's semantics. A stored spec records the version that it ran under and replays under it; new runs use the newest.
 *
 * To change what a seed does in virtual time:
 * 1. Add a field to `Semantics`, with the new behaviour in `NEWEST`.
 * 2. Add the old behaviour to `OLDER`. The first change after a release appends an entry, which raises `NEWEST_SEMANTICS`; later changes
 *    join that entry.
 * 3. Read the field where the behaviour is implemented (`sim.semantics`). If it affects several places of a component, select the
 *    implementation once, in a `legacy-*.ts` module (see CONTRIBUTING.md). No other module compares version numbers.
 * 4. Store a run that depends on the old behaviour; `test/releases/fence/fence.test.ts` fails for a field without such a run. Name the field
 *    in a scenario of `test/releases/fence/scenarios.ts`. The test then flips the field, and expects the scenario's oldest run to differ.
 *    If no stored run differs, add a scenario, and record it with a build of the last commit before your change:
 *    `npx tsx test/releases/fence/record.ts BUILD_ROOT VERSION-COMMIT SCENARIO`.
 */

/** The behaviours that differ between versions. Each flag describes the old behaviour, which applies when the flag is true. */
export interface Semantics {
  /** Logging and clock reads always use virtual time. Otherwise they are free, up to a limit (`free-calls.ts`). */
  readonly timedLogging: boolean;
  /** `always(name, fn, details)` ignores its details. */
  readonly omitsWatchDetails: boolean;
  /** A function test sees neither the shell's variables nor the order of its PATH. */
  readonly ignoresShell: boolean;
  /** The traced and the simulated processes of a host have separate files, process ids and users, and cannot signal each other. */
  readonly separateKernels: boolean;
  /** The traced nodes of a spec test lack the environment variables that name the file for assertions (`LINE_VARIABLES`). */
  readonly omitsLineVariables: boolean;
  /** Writes through mmap are durable at once, a failed fsync loses nothing, and a power loss does not report what it lost (`legacy-disk.ts`). */
  readonly forgivingDisk: boolean;
  /**
   * Disk faults do not overlap, a power loss keeps a prefix of the unsynced writes, a delayed power loss has no event, and a traced fsync fails
   * only at its start. In a function test, a program that exits after a disk fault stays down.
   */
  readonly simpleDiskFaults: boolean;
  /** The event for a program's exit quotes the last error in its log, and does not look for a stack trace. */
  readonly ignoresStackTraces: boolean;
  /** Compose files are read by the oldest rules, which ignore unknown keys and several settings (`legacy-rules.ts`). */
  readonly legacyCompose: boolean;
  /** A container's health check ignores its timing settings, and every listed port must listen (`legacy-containers.ts`). */
  readonly fixedReadiness: boolean;
  /** A container's volumes show whatever is at their mount point, a tmpfs is always writable, and its limit of open files is not emulated. */
  readonly plainContainerRoot: boolean;
  /** `chroot` always fails. */
  readonly lacksChroot: boolean;
  /** A clock read in a container takes exactly 1 µs (`legacy-host.ts`). */
  readonly evenClockReads: boolean;
  /** An event of an Antithesis SDK needs an object as its details, and cannot be named `event` or `type`. */
  readonly strictSdkEvents: boolean;
  /** The `kill` and `disk` nemeses aim no faults at events unless the test asks for it. */
  readonly timedFaults: boolean;
  /** A test may resume in the middle of a kill or a power loss, and its functions on the killed host can still use files. */
  readonly partialKills: boolean;
  /** Go programs always run one goroutine at a time, and no other goroutine runs during a short fsync. */
  readonly serialGo: boolean;
  /** Every seed starts its traced servers with its own randomness, so no two seeds can share a snapshot (`bootSeedOf`). */
  readonly separateBoots: boolean;
  /** A run ends with its final reads, without the server's integrity checks. */
  readonly skipsIntegrity: boolean;
  /** Built-in clients and etcd's leader polls use `node:http`. */
  readonly nodeHttpClients: boolean;
  /** The built-in client reconnects to PostgreSQL after each conflict and for each leader poll, without a pause. */
  readonly reconnectsToPostgres: boolean;
  /** Every exit of Galera counts as a crash, each node is installed separately, and the cluster is bootstrapped again only if all nodes are dead. */
  readonly simpleGalera: boolean;
  /** A server that keeps crashing is restarted every second until the time limit. */
  readonly endlessCrashLoops: boolean;
  /** Traced programs have no budget of system calls. */
  readonly unlimitedCalls: boolean;
  /** The traced servers of a spec test stop at each read, dup and close of a real file. */
  readonly stopsForFiles: boolean;
  /** A traced thread that reads a clock in a loop does not yield, so it is preempted at a point that is not reproducible. */
  readonly unbrokenClockLoops: boolean;
  /** The built-in PostgreSQL keeps its default `max_files_per_process`. */
  readonly defaultFileLimit: boolean;
  /**
   * An event may be scheduled in the past, which turns the clock back. This affects a TCP segment that became due
   * while a program was blocked, and an overdue timer of a paused actor whose clock rate changes.
   */
  readonly pastEvents: boolean;
  /** A traced thread that reads `rdtsc` or `time()` in a loop does not yield. */
  readonly unbrokenCounterLoops: boolean;
  /** `FIOASYNC` has no effect. */
  readonly ignoresFioasync: boolean;
  /** Antithesis's `libvoidstar.so` is loaded unchanged. */
  readonly unpatchedVoidstar: boolean;
  /** Compose files are read by older rules for `include`, `extends`, env files and braces in `${...}` (`legacy-rules.ts`). */
  readonly looseCompose: boolean;
  /** In a test template, `anytime_` commands may overlap the last command (`legacy-timeline.ts`). */
  readonly overlappingCommands: boolean;
  /**
   * Built-in clients report some indeterminate errors as definite failures, find error codes anywhere in a message, and record less of each
   * result of the `watch` workload (`legacy-outcomes.ts`).
   */
  readonly coarseResults: boolean;
  /**
   * The `watch` and `lease` workloads have fewer kinds of operations, and no finale waits for watches to catch up, for leases to expire, or
   * between failed dequeues (`legacy-operations.ts`).
   */
  readonly simpleWorkloads: boolean;
  /**
   * The disk model is not yet corrected against real file systems (`legacy-disk.ts`): any fsync commits the whole journal, ext4 never exposes
   * unwritten data, and a full disk fails every write and nothing else.
   */
  readonly coarseDisk: boolean;
  /**
   * A spec test without nemeses does not poll its servers for leaders, so its report shows no leaders. The first
   * poll of a user's server comes 250 ms late.
   */
  readonly unwatchedLeaders: boolean;
  /**
   * Runs see details of the real machine: the paths of the project and of programs, the shell's PATH, the owners, modes and times of files, the
   * kernel's version and settings, and the CPU model.
   */
  readonly showsHost: boolean;
  /** The history of a spec test does not record that a child process of a traced server has crashed. */
  readonly missesChildCrashes: boolean;
  /**
   * A history omits these crashes: those of child processes in a function test, those during a graceful shutdown or in the last 80 ms of
   * a run, and those of child processes by signals such as SIGTRAP (`legacy-crashes.ts`).
   */
  readonly missesCrashes: boolean;
  /** Built-in clients record neither internal errors as such nor etcd's granted TTL, and treat NATS's error 10164 as indeterminate. */
  readonly terseClients: boolean;
  /** The first 10,000 clock reads of a traced thread between two system calls all return the same time. */
  readonly frozenClockReads: boolean;
  /** `io_setup` fails with ENOSYS, and the history records a probe for io_uring as an unsupported call. */
  readonly lacksAio: boolean;
  /** The error for a failed program names neither its fatal signal nor the system calls that were refused. */
  readonly terseExitErrors: boolean;
  /**
   * The flags, options and commands of system calls are not checked against allow-lists, and some succeed without their effect: O_DIRECT, O_SYNC
   * for `sendfile`, mappings that `mprotect` makes writable, multicast, UDP_SEGMENT, `chown`, scheduling attributes and others (`legacy-handlers.ts`).
   */
  readonly inexactCalls: boolean;
  /** Servers are not probed before a restart or at the end of a run, and failed final reads are not retried later. */
  readonly missesHangs: boolean;
  /** In a function test, `kill`, `disk`, `packet` and `reconnect` aim no faults at the calls between hosts. */
  readonly ignoresCalls: boolean;
  /** A traced program that does not listen counts as ready after 5 seconds, even if it is still loading its code. */
  readonly fixedReadyTimeout: boolean;
  /** Every seed of a function test starts its programs with its own randomness, however slow that is (`startupSeedOf`). */
  readonly separateStartups: boolean;
  /** The history of a function test omits the HTTP requests that the test sends outside `record(...)`. */
  readonly omitsRequests: boolean;
  /** The `lag` and `sites` nemeses recognize reads by their names, so they count `scan` and `log` as acknowledged changes. */
  readonly guessesChanges: boolean;
  /** Cached directories, such as the result of `initdb`, are created under fixed flags instead of the run's (`legacy-setup.ts`). */
  readonly fixedSetupMachine: boolean;
  /** `monitorEventLoopDelay` takes no samples in a simulated process. */
  readonly omitsLoopDelays: boolean;
  /** TypeScript with `import` or `export` always runs as an ES module, and type stripping ignores the options for class fields. */
  readonly typescriptAsModules: boolean;
  /**
   * A fault ends a silent node whose threads wait for locks, if another fault prevents a probe of that node. The goroutines of programs
   * older than Go 1.18 are not seen.
   */
  readonly erasesDeadlocks: boolean;
  /** The event for a crash of Redis or Valkey quotes the end of its bug report, and not the cause. */
  readonly ignoresBugReports: boolean;
  /** The event for an exit quotes a panic's banner or the report of an abort, instead of the message beside it. */
  readonly quotesCrashBanners: boolean;
  /** An imported TypeScript file with `import.meta` is an ES module, even if the program's other files are compiled to CommonJS. */
  readonly mixedTypeScript: boolean;
  /** `localhost` resolves to `::1` before `127.0.0.1`. */
  readonly ipv6Localhost: boolean;
  /** A simulated program that does not listen counts as ready after a fixed time, even if it is still reading files. */
  readonly fixedListenTimeout: boolean;
  /** A traced program can open a running executable for writing, unless its host has changed that file before. */
  readonly writableExecutables: boolean;
  /** The workloads of a system with weak guarantees never retire a register early, and do not read before they update. */
  readonly fixedRegisters: boolean;
  /** A run does not check that its servers recover, nor end at a livelock, and `fewSuccesses` turns off the retries of final reads. */
  readonly skipsRecovery: boolean;
  /** Healing does not wait for membership changes, and a removed server may exit only with code 0 (`legacy-operator.ts`). */
  readonly sequentialMembers: boolean;
  /**
   * Only a crash loop of one node ends a run early, without final reads (`wind-down.ts`). The wait for an unresponsive server begins
   * only after the retries of the final reads.
   */
  readonly waitsAfterFailure: boolean;
  /**
   * A trial of `--interleave` records no published message, no order of PUTs, and no request to a host that has ever used a database.
   * A burst records only a failure with a 5xx status, and a survey includes the operations inside a suite's own transaction.
   */
  readonly coarseTrials: boolean;
  /** A clock jump, a disk error or an unfinished membership change excuses any outage (`legacy-rules.ts`). */
  readonly untestedExcuses: boolean;
  /** A disk error excuses any failed assertion or panic, and a refused system call explains the exit of a program that had survived it. */
  readonly broadExitExcuses: boolean;
  /** A graceful restart always sends SIGTERM, and silently kills the server after 10 s. */
  readonly killsSlowShutdowns: boolean;
  /** An upgrade replaces only the programs that `requires` names, and does not wait for its nodes. There are no wipes or procedures. */
  readonly simpleUpgrades: boolean;
  /** Events during healing are recorded at its end, and the restarts of healing are not recorded. */
  readonly delaysObservations: boolean;
  /** Traced programs map the real `/etc/ld.so.cache`, whose size shifts their addresses, and may be preempted in the dynamic loader. */
  readonly realLoaderCache: boolean;
  /** In virtual time, the clients of a user's workload are deployed for its path instead of its `like`. */
  readonly deploysWorkloadPath: boolean;
  /** Each write of a traced program is decoded alone. Reported values lose bytes that are not UTF-8, and large integers are rounded. */
  readonly lossyOutput: boolean;
  /** The response of a client program may have any fields, and may lack its result. */
  readonly uncheckedResponses: boolean;
  /** Without `esModuleInterop`, the default import of a CommonJS module is undefined, even in a project that runs with tsx. */
  readonly lacksDefaultImports: boolean;
  /** The clients' `fetch` has no fast path, so a request takes more microtasks and clock reads (`fast-fetch.ts`). */
  readonly streamsEveryFetch: boolean;
  /** Galera's clients count each deadlock error of a commit as a definite failure. */
  readonly trustsDeadlocks: boolean;
  /** Final reads that diverge are not repeated. */
  readonly readsOnce: boolean;
  /** An idle Go server wakes for each poll of its sysmon thread, and twice for each timer (`go-sysmon.ts`). */
  readonly wakesIdleGo: boolean;
  /** The socket option IP_FREEBIND is not supported. */
  readonly lacksFreeBind: boolean;
  /** A thread that busy-waits is never paused between the rounds of its loop (`busy-loop.ts`). */
  readonly unpausedBusyLoops: boolean;
  /** The `sites` nemesis ignores the source lines of sites, and whether they are in dependencies. */
  readonly ignoresSiteOrigins: boolean;
  /** A node with an unconfirmed removal has crashed if it exits with an error such as "has left the cluster". */
  readonly missesDepartures: boolean;
  /** A traced process lives on while its crash handler hangs or recurses. */
  readonly awaitsCrashHandlers: boolean;
  /** Only procedures wait for `caughtUp`, and NATS is the only built-in server that has it. */
  readonly skipsCatchUp: boolean;
  /** A write that the final reads lack is not read again, so its later appearance has no event. */
  readonly trustsLosses: boolean;
  /** A queue on a single node is not drained again if it lacks elements, unless it claims convergence. */
  readonly drainsSingleQueuesOnce: boolean;
  /** A Go server runs other goroutines during every sync, and one run in four sets GOMAXPROCS to 2 (`handovers.ts`). */
  readonly frequentHandovers: boolean;
  /** A recent disk error fully excuses an exit with code 0 whose log does not mention it. */
  readonly excusesCleanExits: boolean;
  /** System V semaphores are not supported. */
  readonly lacksSemaphores: boolean;
  /** Extended attributes are not supported, and a copy of a data directory does not look for them. */
  readonly lacksXattrs: boolean;
  /** The error of a failed command does not name the system calls that Momus has refused on its node, and that of a failed start names even `clone3`. */
  readonly omitsRefusals: boolean;
  /** A program that is executed by its real path, which a wrapper may contain, gets only the end of that path as its name. */
  readonly cutsRealPaths: boolean;
  /** The start of a restarted server uses the budget of system calls (`call-budget.ts`). */
  readonly chargesRestarts: boolean;
  /** Go servers stop to query a signal action, to read an empty connection and to wake a thread (`trivial-calls.ts`). */
  readonly stopsForTrivialCalls: boolean;
  /** undici sends and parses every request of the clients' `fetch`, and reconnects after an abort (`connection-pool.ts`). */
  readonly undiciConnections: boolean;
  /** A module's `upgrade` rules only permit rollbacks, and Galera's clients trust a deadlock on a server that has rejoined its group. */
  readonly ignoresVendorRules: boolean;
  /** Parts of error messages that can enter a history, each with the wording that this version used. */
  readonly wording: readonly (readonly [current: string, former: string])[];
}

/** The settings of a spec that select its semantics. */
export interface VersionedSpec {
  /** The version. Default: the newest. */
  readonly semantics?: number | undefined;
  readonly world?: string | undefined;
  /** Set for a function test. */
  readonly written?: true | undefined;
  /** Version 1 spans several releases, and `timed` marks the earliest of them. Later versions ignore this setting. */
  readonly looks?: string | undefined;
}

export const NEWEST: Semantics = {
  timedLogging: false,
  omitsWatchDetails: false,
  ignoresShell: false,
  separateKernels: false,
  omitsLineVariables: false,
  forgivingDisk: false,
  simpleDiskFaults: false,
  ignoresStackTraces: false,
  legacyCompose: false,
  fixedReadiness: false,
  plainContainerRoot: false,
  lacksChroot: false,
  evenClockReads: false,
  strictSdkEvents: false,
  timedFaults: false,
  partialKills: false,
  serialGo: false,
  separateBoots: false,
  skipsIntegrity: false,
  nodeHttpClients: false,
  reconnectsToPostgres: false,
  simpleGalera: false,
  endlessCrashLoops: false,
  unlimitedCalls: false,
  stopsForFiles: false,
  unbrokenClockLoops: false,
  defaultFileLimit: false,
  pastEvents: false,
  unbrokenCounterLoops: false,
  ignoresFioasync: false,
  unpatchedVoidstar: false,
  looseCompose: false,
  overlappingCommands: false,
  coarseResults: false,
  simpleWorkloads: false,
  coarseDisk: false,
  unwatchedLeaders: false,
  showsHost: false,
  missesChildCrashes: false,
  missesCrashes: false,
  terseClients: false,
  frozenClockReads: false,
  lacksAio: false,
  terseExitErrors: false,
  inexactCalls: false,
  missesHangs: false,
  ignoresCalls: false,
  fixedReadyTimeout: false,
  separateStartups: false,
  omitsRequests: false,
  guessesChanges: false,
  fixedSetupMachine: false,
  omitsLoopDelays: false,
  typescriptAsModules: false,
  erasesDeadlocks: false,
  ignoresBugReports: false,
  quotesCrashBanners: false,
  mixedTypeScript: false,
  ipv6Localhost: false,
  fixedListenTimeout: false,
  writableExecutables: false,
  fixedRegisters: false,
  skipsRecovery: false,
  sequentialMembers: false,
  waitsAfterFailure: false,
  coarseTrials: false,
  untestedExcuses: false,
  broadExitExcuses: false,
  killsSlowShutdowns: false,
  simpleUpgrades: false,
  delaysObservations: false,
  realLoaderCache: false,
  deploysWorkloadPath: false,
  lossyOutput: false,
  uncheckedResponses: false,
  lacksDefaultImports: false,
  streamsEveryFetch: false,
  trustsDeadlocks: false,
  readsOnce: false,
  wakesIdleGo: false,
  lacksFreeBind: false,
  unpausedBusyLoops: false,
  ignoresSiteOrigins: false,
  missesDepartures: false,
  awaitsCrashHandlers: false,
  skipsCatchUp: false,
  ignoresVendorRules: false,
  trustsLosses: false,
  drainsSingleQueuesOnce: false,
  frequentHandovers: false,
  excusesCleanExits: false,
  lacksSemaphores: false,
  lacksXattrs: false,
  omitsRefusals: false,
  cutsRealPaths: false,
  chargesRestarts: false,
  stopsForTrivialCalls: false,
  undiciConnections: false,
  wording: [],
};

/** How each version differs from its successor, oldest first. */
const OLDER: readonly ((spec: VersionedSpec) => Partial<Semantics>)[] = [
  // Version 1: all releases that recorded no version.
  ({ world, written, looks }) => ({
    timedLogging: written !== true || looks === 'timed',
    ignoresShell: true,
    separateKernels: world === 'virtual',
    omitsLineVariables: true,
    wording: [
      [
        'programs on hosts have it when they are traced (on Linux, unless the world is sim)',
        'programs on hosts have it in the virtual world (--world virtual)',
      ],
      [
        'leave it out; node has all its flags when it is traced (on Linux, unless the world is sim)',
        'leave it out, or take --world virtual, where node has all its flags',
      ],
      [
        'other programs must be traced (on Linux, unless the world is sim)',
        '--world virtual runs any program of this machine',
      ],
      [
        'here all are simulated: leave out --world sim',
        'here all are simulated: leave out --world sim, or take --world virtual',
      ],
    ],
  }),
  // Version 2.
  () => ({
    forgivingDisk: true,
    simpleDiskFaults: true,
    timedFaults: true,
    partialKills: true,
    serialGo: true,
    separateBoots: true,
    skipsIntegrity: true,
    nodeHttpClients: true,
    reconnectsToPostgres: true,
    simpleGalera: true,
    endlessCrashLoops: true,
    unlimitedCalls: true,
    stopsForFiles: true,
    ignoresStackTraces: true,
    legacyCompose: true,
    fixedReadiness: true,
    plainContainerRoot: true,
    lacksChroot: true,
    evenClockReads: true,
    strictSdkEvents: true,
  }),
  // Version 3.
  () => ({ unbrokenClockLoops: true }),
  // Version 4.
  () => ({ defaultFileLimit: true }),
  // Version 5: release 0.3.0.
  () => ({
    pastEvents: true,
    unbrokenCounterLoops: true,
    ignoresFioasync: true,
    unpatchedVoidstar: true,
    looseCompose: true,
    overlappingCommands: true,
    coarseResults: true,
    simpleWorkloads: true,
    coarseDisk: true,
    unwatchedLeaders: true,
    showsHost: true,
    missesChildCrashes: true,
  }),
  // Version 6: release 0.4.0.
  () => ({
    terseClients: true,
    frozenClockReads: true,
    lacksAio: true,
    terseExitErrors: true,
    missesCrashes: true,
    missesHangs: true,
    inexactCalls: true,
    ignoresCalls: true,
    separateStartups: true,
    fixedReadyTimeout: true,
    omitsRequests: true,
    guessesChanges: true,
    fixedSetupMachine: true,
  }),
  // Version 7: release 0.5.0.
  () => ({
    omitsWatchDetails: true,
    omitsLoopDelays: true,
    typescriptAsModules: true,
    erasesDeadlocks: true,
    ignoresBugReports: true,
    wording: [['a hash exists without any field', 'a hash still has expired fields']],
  }),
  // Version 8: release 0.6.0.
  () => ({
    mixedTypeScript: true,
    quotesCrashBanners: true,
    ipv6Localhost: true,
    fixedListenTimeout: true,
    writableExecutables: true,
    fixedRegisters: true,
    skipsRecovery: true,
    sequentialMembers: true,
    waitsAfterFailure: true,
    coarseTrials: true,
  }),
  // Version 9: release 0.7.0.
  () => ({
    untestedExcuses: true,
    broadExitExcuses: true,
    killsSlowShutdowns: true,
    simpleUpgrades: true,
    delaysObservations: true,
    realLoaderCache: true,
    deploysWorkloadPath: true,
    lossyOutput: true,
    uncheckedResponses: true,
    lacksDefaultImports: true,
    streamsEveryFetch: true,
    trustsDeadlocks: true,
    readsOnce: true,
    wakesIdleGo: true,
    lacksFreeBind: true,
  }),
  // Version 10: release 0.8.0.
  () => ({
    unpausedBusyLoops: true,
    ignoresSiteOrigins: true,
    missesDepartures: true,
    trustsLosses: true,
    drainsSingleQueuesOnce: true,
    skipsCatchUp: true,
    ignoresVendorRules: true,
    awaitsCrashHandlers: true,
    undiciConnections: true,
    stopsForTrivialCalls: true,
    frequentHandovers: true,
    excusesCleanExits: true,
    lacksSemaphores: true,
    lacksXattrs: true,
    omitsRefusals: true,
    cutsRealPaths: true,
    chargesRestarts: true,
  }),
];

/** The version assumed for stored specs that record no version. */
export const FIRST_SEMANTICS = 1;

/** The version of new runs. */
export const NEWEST_SEMANTICS = OLDER.length + 1;

/** Whether a spec was stored by release 0.8.0 or earlier. Its recovery check is not kept, so the events after its final reads may differ. */
export function hadOtherRecoveryCheck({ semantics = NEWEST_SEMANTICS }: VersionedSpec): boolean {
  return semantics <= 10;
}

/** Returns the behaviour of the version that a spec names. */
export function semanticsOf(spec: VersionedSpec): Semantics {
  let semantics = NEWEST;
  for (const older of OLDER.slice((spec.semantics ?? NEWEST_SEMANTICS) - 1).reverse()) {
    const { wording = [], ...changes } = older(spec);
    semantics = { ...semantics, ...changes, wording: [...semantics.wording, ...wording] };
  }
  return semantics;
}

/**
 * Rewrites an error message to the wording of an older version. Use it only for the errors of operations, and for
 * those that tested programs receive, since they may record or act on the text.
 */
export function worded(message: string, { wording }: Semantics): string {
  return wording.reduce((text, [current, former]) => text.replaceAll(current, former), message);
}

/** Returns an error message if this release cannot run the version, otherwise undefined. */
export function unsupportedSemantics(version: unknown): string | undefined {
  if (typeof version !== 'number' || !Number.isInteger(version) || version < FIRST_SEMANTICS)
    return `expected a version from ${FIRST_SEMANTICS} to ${NEWEST_SEMANTICS}`;
  if (version <= NEWEST_SEMANTICS) return undefined;
  return `version ${version} needs a newer Momus; this release supports semantics up to version ${NEWEST_SEMANTICS}`;
}

/** Returns the settings that the first releases implied for a function test in virtual time, given the manifest of its stored run. */
export function impliedSettings(manifest: { readonly looks?: 'free' }): { readonly looks?: 'timed' } {
  return manifest.looks === 'free' ? {} : { looks: 'timed' };
}
