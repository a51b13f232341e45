import { resolve } from 'node:path';
import { explained } from '../../../../checkers/any-run/explained.ts';
import type { Fault, NodeId } from '../../faults/fault.ts';
import type { Ledger } from '../../ledger/ledger.ts';
import type { CommandEnd } from '../../world/command-end.ts';
import type { Seed } from '../../world/random.ts';
import type { Backend, Done, StartContext } from '../tools/backend.ts';
import type { Caller, Hosts, ProgramToStart } from './hosts.ts';
import { inDirectory } from './in-directory.ts';
import type { LoadMeter } from './load-meter.ts';
import { manualFaults } from './manual-faults.ts';
import type { Recording } from './recording.ts';
import type { RestartWatch } from './restart-watch.ts';

/** The parts of a run on which the functions of `momus/test` act (`start`, `cut`, `record` ...). */
export interface BackendOptions
  extends Pick<Backend, 'random' | 'faults' | 'playTemplates' | 'misuse' | 'stretch'> {
  readonly hosts: Hosts;
  readonly recording: Recording;
  readonly ledger: Ledger;
  readonly restarts: RestartWatch;
  readonly load: LoadMeter;
  /** Returns the run's seed, which changes when another seed continues from a snapshot of the startup. */
  seed(): Seed;
  /** The directory against which program paths are resolved. */
  readonly folder: string;
  /** Injects a fault, and records it. */
  inject(fault: Fault, done: Done): void;
}

/** The operation number returned when nothing was recorded, because the process had already been killed. */
const NOT_RECORDED = 0;

/**
 * Returns what `losePower()` does to unsynced data by default. It alternates by seed: a test with one seed loses
 * all unsynced data, and a test with two seeds also has a run that loses a subset.
 */
function defaultFate(seed: Seed): 'lost' | 'subset' {
  return Number(seed) % 2 === 1 ? 'lost' : 'subset';
}

/** Creates the backend that carries out one process's calls of `momus/test`. */
export function createBackend(caller: Caller, options: BackendOptions): Backend {
  const { hosts, recording, ledger, folder, inject } = options;
  /** Returns the host on whose behalf the code runs inside `host(name).run`, or undefined outside it. */
  let visitedHost: () => NodeId | undefined = () => undefined;
  const started = new Set<string>();
  const currentHost = () => visitedHost() ?? caller.host;
  const programOf = (file: string, args: readonly string[], { env, cwd }: StartContext): ProgramToStart => {
    const program = { file, args: [...args], env: { ...env }, folder };
    return cwd === undefined ? program : inDirectory(program, hosts.realPath?.(cwd) ?? cwd, options.misuse);
  };
  /** If an invariant's details contain a network error, appends the error's likely cause. */
  const withHint = (value: { readonly details?: unknown }): object => {
    const { details } = value;
    const hint = typeof details === 'string' ? hosts.hints?.explain(details, currentHost()) : undefined;
    return hint === undefined ? value : { ...value, details: explained(String(details), { hint }) };
  };
  return {
    random: options.random,
    stretch: options.stretch,
    onClient: (host) => options.load.onClient(host),
    killsOf: caller.killsOf,
    setHostResolver(request, watchHostCrash) {
      visitedHost = request;
      caller.setHostResolver(request, watchHostCrash);
    },
    visit(host, killed) {
      hosts.add(host);
      options.load.onVisit(host);
      return caller.visit(host, killed);
    },
    addressOf(host) {
      hosts.add(host);
      return hosts.addressOf(host);
    },
    setRoot(host, root, kept) {
      hosts.add(host);
      return hosts.setRoot(host, resolve(folder, root), [...kept]);
    },
    outputOf: (host) => hosts.outputOf(host),
    start(host, file, args, context, done) {
      hosts.add(host);
      ledger.diskFaults.start(host);
      // Starting a new program counts as verification, since it may be the test's verifier. Restarting a program does not count.
      if (!started.has(`${file} ${args}`)) ledger.lastFault.onProgram();
      started.add(`${file} ${args}`);
      hosts.start(host, programOf(file, args, context), caller.entering(done));
    },
    execute(host, file, args, context, done) {
      hosts.add(host);
      options.load.onStep(currentHost());
      let end: CommandEnd;
      const enter = caller.entering(() => done(end));
      hosts.execute(host, programOf(file, args, context), (ended) => {
        end = ended;
        ledger.lastFault.onProgram();
        enter(null);
      });
    },
    compose(files, options, done) {
      let names: readonly NodeId[] = [];
      const entering = caller.entering((error) => done(error, names));
      hosts.compose(files, options, (error, services) => {
        names = services;
        entering(error);
      });
    },
    playTemplates: (plan, done) => options.playTemplates(plan, caller.entering(done)),
    restart(node, done) {
      const ifDone =
        (next: () => void): Done =>
        (error) =>
          error === null ? next() : done(error);
      const start = () =>
        inject(
          { kind: 'process/start', node },
          ifDone(() => hosts.ready(node, caller.entering(done))),
        );
      inject({ kind: 'process/kill', node }, ifDone(start));
    },
    ready: (host, done) => hosts.stillReady(host, caller.entering(done)),
    ...manualFaults(hosts, inject, () => defaultFate(options.seed())),
    faults: (nemeses, ms, done) => options.faults(nemeses, ms, caller.entering(done)),
    onStep: caller.onStep && ((step) => caller.onStep!({ ...step, host: currentHost() })),
    begin: (request) =>
      caller.isAlive()
        ? recording.begin(visitedHost() ?? caller.program, currentHost(), request)
        : NOT_RECORDED,
    sabotageActionFor: () => null,
    end: (operation, ended) => recording.end(operation, ended),
    check(checker) {
      const failure = ledger.checks.run(checker, recording.history);
      ledger.lastFault.onCheck();
      return failure;
    },
    checkAgain() {
      if (ledger.checks.runAgain(recording.history)) ledger.lastFault.onCheck();
    },
    // Ignore the errors of a killed process, whose calls all fail.
    raise: (error, source) => caller.isAlive() && ledger.raise(error, source, currentHost()),
    withdraw: (error) => void ledger.withdraw(error),
    unanswered: (invariant, error) => ledger.addUnanswered(invariant, error),
    blindSpot: (name, description) => ledger.addBlindSpot(name, description),
    verified(invariant) {
      ledger.lastFault.onVerification();
      options.restarts.onProgress(invariant, currentHost());
    },
    misuse: options.misuse,
    note(f, value, place) {
      if (caller.isAlive()) recording.note(currentHost(), { f, value: withHint(value), stack: place?.stack });
    },
  };
}
