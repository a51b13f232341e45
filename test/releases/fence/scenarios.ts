import type { Semantics } from '../../../src/core/world/semantics.ts';

/** A test whose runs are stored in `runs/RELEASE/NAME`. */
export interface Scenario {
  /** The arguments of `momus test`, separated by spaces. It runs in a copy of `project/`. */
  readonly command: string;
  /** The scenario's run with the oldest semantics must not replay if any one of these fields is flipped. */
  readonly fences: readonly (keyof Semantics)[];
  /** `image`: a container image with the program built from `probe.c`. Otherwise the program to build from `NAME.c`. */
  readonly needs?:
    | 'probe'
    | 'image'
    | 'ticks'
    | 'chown'
    | 'self'
    | 'tracing'
    | 'lock'
    | 'loader'
    | 'polls'
    | 'handler';
  /** The name of a shared library to build from the same source. */
  readonly library?: string;
  /** A script that the generated `wrapper.sh` executes by its real path. */
  readonly wrapped?: string;
  /** Environment variables of Momus. */
  readonly env?: Readonly<Record<string, string>>;
  /** The installed programs that the run traces, and the libraries that they load at run time. */
  readonly installed?: readonly string[];
}

const SHORT = '--concurrency 1 --rate 10 --time-limit 1s --recovery 0 --settle 100ms';
const QUIET = `${SHORT} --nemesis none`;
const PROGRAMS = './programs.test.mjs --seed 1 --test';
const FUNCTIONS = './functions.test.mjs --seed 1 --test';
/** Makes a run equal on machines with and without `cpuid_fault`. */
const NATIVE_CPU = { MOMUS_CPUID: 'native' };

/** The scenarios by name. */
export const SCENARIOS: Readonly<Record<string, Scenario>> = {
  actors: {
    command: `raft --nodes 3 ${SHORT} --seed 1 --nemesis kill:interval=200ms,duration=100ms --nemesis disk:interval=200ms`,
    fences: ['forgivingDisk', 'simpleDiskFaults', 'timedFaults'],
  },
  timers: {
    command: 'abd --nemesis swarm --nodes 3 --concurrency 3 --rate 50 --time-limit 1s --settle 1s --seed 17',
    fences: ['pastEvents'],
  },
  changes: {
    command: `reliable-broadcast --workload broadcast:logs=0.5 --nodes 3 ${SHORT} --rate 20 --seed 1 --nemesis lag:interval=100ms,behind=3`,
    fences: ['guessesChanges'],
  },
  diverging: { command: `./diverging-server.mjs --world sim ${QUIET} --seed 1`, fences: ['readsOnce'] },
  fetching: { command: `./fetching-server.mjs --world sim ${QUIET} --seed 1`, fences: ['streamsEveryFetch'] },
  aborting: { command: `./aborting-client.mjs --world sim ${QUIET} --seed 1`, fences: ['undiciConnections'] },
  shell: { command: `${FUNCTIONS} shell`, fences: ['ignoresShell'] },
  like: {
    command: `./like-server.mjs --workload ./like-server.mjs --world sim ${QUIET} --seed 1`,
    fences: ['deploysWorkloadPath'],
  },
  kills: { command: `${FUNCTIONS} kills`, fences: ['partialKills'] },
  details: { command: './details.test.mjs --seed 1', fences: ['omitsWatchDetails'] },
  'loop-delays': { command: './loop-delays.test.mjs --seed 1', fences: ['omitsLoopDelays'] },
  typescript: { command: './typescript.test.mjs --seed 1', fences: ['typescriptAsModules'] },
  executable: { command: `${PROGRAMS} executable`, fences: ['writableExecutables'], needs: 'self' },
  integers: { command: './integers.test.mjs --seed 1', fences: ['lossyOutput'] },
  driver: {
    command: `./driven-server.mjs --world virtual ${QUIET} --seed 1`,
    fences: ['uncheckedResponses'],
    installed: ['sh', 'sleep'],
  },
  loader: { command: './loader.test.mjs --seed 1', fences: ['realLoaderCache'], needs: 'loader' },
  interop: { command: './interop.test.mjs --seed 1', fences: ['lacksDefaultImports'] },
  localhost: { command: `${PROGRAMS} localhost`, fences: ['ipv6Localhost'] },
  indexing: { command: './indexing.test.mjs --seed 1 --interleave=1 --threads 1', fences: ['coarseTrials'] },
  reading: { command: `${PROGRAMS} reading`, fences: ['fixedListenTimeout'] },
  'import-meta': { command: `${PROGRAMS} meta`, fences: ['mixedTypeScript'] },
  clock: { command: './clock.test.mjs --seed 1', fences: ['pastEvents'] },
  disk: { command: './disk.test.mjs --seed 2', fences: ['coarseDisk'] },
  wording: { command: `${FUNCTIONS} wording --world sim`, fences: ['wording'], needs: 'probe' },
  counterexample: { command: './messages.test.mjs --seed 1 --test counterexample', fences: [] },
  stuck: { command: './messages.test.mjs --seed 1 --test stuck', fences: [] },
  kernels: { command: `${FUNCTIONS} kernels --world virtual`, fences: ['separateKernels'], needs: 'probe' },
  compose: {
    command: `${FUNCTIONS} compose`,
    fences: ['fixedReadiness', 'lacksChroot', 'evenClockReads'],
    needs: 'image',
  },
  readers: {
    command: './readers.test.mjs --seed 1 --semantics 2',
    fences: ['legacyCompose', 'strictSdkEvents'],
    needs: 'image',
  },
  braces: { command: './braces.test.mjs --seed 1', fences: ['looseCompose'], needs: 'image' },
  ticks: { command: './ticks.test.mjs --seed 1', fences: ['unbrokenCounterLoops'], needs: 'ticks' },
  polls: { command: './polls.test.mjs --seed 1', fences: ['unpausedBusyLoops'], needs: 'polls' },
  handler: { command: './handler.test.mjs --seed 1', fences: ['awaitsCrashHandlers'], needs: 'handler' },
  template: {
    command: './template.test.mjs --seed 1 --semantics 2',
    fences: ['overlappingCommands', 'plainContainerRoot'],
    needs: 'image',
  },
  tracing: {
    command: `./tracing.mjs --world virtual ${QUIET} --rate 2 --seed 1 --semantics 2`,
    fences: ['ignoresFioasync', 'unpatchedVoidstar', 'unlimitedCalls', 'fixedSetupMachine'],
    needs: 'tracing',
    library: 'libvoidstar.so',
    env: { MOMUS_MAX_CALLS: '100' },
  },
  chown: { command: './chown.test.mjs --seed 1', fences: ['inexactCalls'], needs: 'chown' },
  calls: { command: './calls.test.mjs --seed 1', fences: ['ignoresCalls'] },
  requests: { command: './requests.test.mjs --seed 1', fences: ['omitsRequests'] },
  host: { command: './host.test.mjs --seed 1', fences: ['showsHost'], needs: 'probe' },
  'checked-server': {
    command: `./checked-server.mjs --world sim ${QUIET} --seed 1`,
    fences: ['timedLogging', 'skipsIntegrity'],
  },
  'rejecting-server': {
    command: `./rejecting-server.mjs --world sim ${QUIET} --few-successes --seed 1`,
    fences: ['skipsRecovery'],
  },
  'excused-outage': {
    command: `./rejecting-server.mjs --world sim ${SHORT} --nemesis clock:kinds=bump,bump=10ms,interval=200ms --few-successes --seed 1`,
    fences: ['untestedExcuses'],
  },
  registers: { command: `lww-map --nodes 3 ${QUIET} --seed 1`, fences: ['fixedRegisters'] },
  'member-server': {
    command: `./member-server.mjs --world sim ${SHORT} --nemesis membership:targets=leader,interval=200ms --seed 1`,
    fences: ['sequentialMembers'],
  },
  'leaving-server': {
    command: `./leaving-server.mjs --world sim ${SHORT} --time-limit 10s --rate 2 --nemesis membership:targets=leader,interval=200ms,duration=10s --seed 1`,
    fences: ['missesDepartures'],
  },
  'lagging-server': {
    command: `./lagging-server.mjs --world sim ${QUIET} --seed 1`,
    fences: ['skipsCatchUp'],
  },
  'late-server': {
    command: `./late-server.mjs --world sim ${QUIET} --workload set --seed 1`,
    fences: ['trustsLosses'],
  },
  'delaying-queue': {
    command: `./delaying-queue.mjs --world sim ${QUIET} --workload queue --seed 1`,
    fences: ['drainsSingleQueuesOnce'],
  },
  'hanging-server': {
    command: `./hanging-server.mjs --world sim ${QUIET} --seed 1`,
    fences: ['missesHangs'],
  },
  'panicking-server': {
    command: `./panicking-server.mjs --world sim ${QUIET} --rate 5 --time-limit 6s --seed 1`,
    fences: ['quotesCrashBanners'],
  },
  'asserting-server': {
    command: `./asserting-server.mjs --world sim ${SHORT} --time-limit 8s --rate 5 --seed 1 --nemesis disk:kinds=eio,interval=300ms,duration=8s`,
    fences: ['broadExitExcuses'],
  },
  'reporting-server': {
    command: `./reporting-server.mjs --world sim ${QUIET} --rate 5 --time-limit 6s --seed 1`,
    fences: ['ignoresBugReports'],
  },
  'crashing-server': {
    command: `./crashing-server.mjs --world sim ${QUIET} --rate 3 --time-limit 8s --seed 1`,
    fences: ['endlessCrashLoops', 'waitsAfterFailure', 'ignoresStackTraces'],
  },
  'traced-server': {
    command: `./traced-server.mjs --world virtual ${QUIET} --seed 1/2`,
    fences: [
      'timedLogging',
      'omitsLineVariables',
      'serialGo',
      'separateBoots',
      'unbrokenClockLoops',
      'frozenClockReads',
    ],
    needs: 'probe',
  },
  'locked-server': {
    command: `./locked-server.mjs --world virtual ${SHORT} --time-limit 3s --seed 1 --nemesis kill:interval=2s,duration=100ms,on=time`,
    fences: ['erasesDeadlocks'],
    needs: 'lock',
  },
  'stopping-server': {
    command: `./stopping-server.mjs --world sim ${SHORT} --time-limit 2s --seed 1 --nemesis maintenance:kinds=restart,interval=200ms,duration=200ms --nemesis kill:interval=1s,duration=60s`,
    fences: ['killsSlowShutdowns', 'delaysObservations'],
  },
  'unchanged-upgrade': {
    command: `./upgraded-server.mjs --world sim ${SHORT} --seed 1 --nemesis ./upgrade.mjs:interval=200ms`,
    fences: ['simpleUpgrades'],
  },
  'finalized-upgrade': {
    command: `./finalized-server.mjs --world sim ${SHORT} --seed 1 --upgrade-from ./previous --nemesis maintenance:kinds=upgrade,interval=200ms`,
    fences: ['ignoresVendorRules'],
  },
  'quitting-server': {
    command: `./quitting-server.mjs --world sim ${SHORT} --seed 1 --nemesis disk:kinds=enospc,interval=50ms`,
    fences: ['excusesCleanExits'],
  },
  'crashing-child': {
    command: `./crashing-child.mjs --world virtual ${QUIET} --seed 1`,
    fences: ['missesChildCrashes'],
    needs: 'probe',
    installed: ['sh', 'sleep'],
  },
  'child-of-test': {
    command: './child.test.mjs --seed 1',
    fences: ['missesCrashes'],
    installed: ['sh'],
  },
  startup: {
    command: './startup.test.mjs --seed 1',
    fences: ['lacksAio', 'terseExitErrors'],
    installed: ['perl', 'sh'],
  },
  loading: { command: './loading.test.mjs --seed 1', fences: ['fixedReadyTimeout'], installed: ['perl'] },
  wrapper: {
    command: './wrapper.test.mjs --seed 1',
    fences: ['cutsRealPaths'],
    wrapped: 'wrapped.sh',
    env: NATIVE_CPU,
    installed: ['sh'],
  },
  'free-bind': { command: './free-bind.test.mjs --seed 1', fences: ['lacksFreeBind'], installed: ['perl'] },
  'failed-maintenance': {
    command: `./failed-maintenance.mjs --world virtual ${SHORT} --seed 1 --nemesis maintenance:kinds=operation,interval=200ms`,
    fences: ['lacksSemaphores', 'lacksXattrs', 'omitsRefusals'],
    needs: 'probe',
    env: NATIVE_CPU,
    installed: ['perl', 'sh', 'ls'],
  },
  'busy-start': {
    command: `./busy-start.mjs --world virtual ${SHORT} --seed 1 --nemesis kill:interval=200ms,duration=100ms`,
    fences: ['chargesRestarts'],
    needs: 'probe',
    env: { ...NATIVE_CPU, MOMUS_MAX_CALLS: '2500' },
    installed: ['perl'],
  },
  'slow-start': {
    command: './slow-start.test.mjs --world virtual --seed 4',
    fences: ['separateStartups'],
    installed: ['perl'],
  },
  postgres: {
    command: `postgres --world virtual ${SHORT} --concurrency 3 --rate 20 --seed 1 --nemesis kill:interval=400ms,duration=200ms`,
    fences: ['defaultFileLimit', 'reconnectsToPostgres', 'stopsForFiles'],
    installed: ['postgres'],
  },
  'etcd-watch': {
    command: `etcd --world virtual --workload watch --nodes 1 ${QUIET} --concurrency 3 --rate 40 --seed 1`,
    fences: ['coarseResults', 'simpleWorkloads', 'unwatchedLeaders', 'wakesIdleGo'],
    installed: ['etcd'],
  },
  // The clients are idle for long enough that `node:http` closes their connections.
  'etcd-http': {
    command: `etcd --world virtual --nodes 1 ${QUIET} --time-limit 300ms --settle 4500ms --seed 1 --semantics 2`,
    fences: ['nodeHttpClients'],
    installed: ['etcd'],
  },
  'etcd-lease': {
    command: `etcd --world virtual --workload lease --nodes 1 --param settings=election-timeout=2000 ${QUIET} --seed 1`,
    fences: ['terseClients'],
    installed: ['etcd'],
  },
  'etcd-sites': {
    command: `etcd --world virtual --nodes 1 ${SHORT} --seed 1 --nemesis sites:kinds=stall,longest=10ms,interval=100ms`,
    fences: ['ignoresSiteOrigins', 'frequentHandovers', 'stopsForTrivialCalls'],
    installed: ['etcd'],
  },
  'galera-conflicts': {
    command: `mariadb-galera --world virtual ${QUIET} --concurrency 6 --rate 300 --time-limit 300ms --seed 1`,
    fences: ['trustsDeadlocks'],
    installed: ['mariadbd', '/usr/lib/galera/libgalera_smm.so', 'rsync', 'bash', 'sh', 'find', 'sync'],
  },
  galera: {
    command: `mariadb-galera --world virtual ${QUIET} --seed 1`,
    fences: ['simpleGalera'],
    installed: ['mariadbd', '/usr/lib/galera/libgalera_smm.so', 'rsync', 'bash', 'sh', 'find', 'sync'],
  },
};
