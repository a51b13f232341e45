import type { Label, Participant } from '../../../../../checkers/serial/outcome.ts';
import type { Fault } from '../../../../core/faults/fault.ts';
import type { TestOperation, Trial } from '../../../../core/world/interleaving.ts';
import type { Host, Running } from '../../../node/machine/host.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { TesterProcess } from '../tester-process.ts';
import type { CallerWatch } from './callers/caller-watch.ts';
import type { Sender } from './sender.ts';

export interface InterleaverHosts {
  readonly sim: Simulation;
  readonly tester: TesterProcess;
  /** The start date of the run, in ms since 1970. */
  readonly date: number;
  readonly names: readonly string[];
  add(name: string): Host;
  ready(host: string, done: (error: string | null) => void): void;
  runningOn(host: Host): readonly Running[];
  containerEnvOf(host: Host): Readonly<Record<string, string>>;
  /** Creates an empty file on a host, if it runs traced programs. */
  touchIfTraced(host: string, path: string): void;
}

/** A trial whose test has been suspended. */
export interface TrialSetting {
  readonly trial: Trial;
  readonly sender: Sender;
  /** All operations of the test, and those of the trial. Without B, that is A too. */
  readonly all: readonly TestOperation[];
  readonly operations: Readonly<Record<Label, TestOperation>>;
  readonly participants: readonly Participant[];
  /** The generated words that existed before the trial. */
  readonly known: Set<string>;
  /** The hosts on which the service runs inside a command of the test. */
  readonly hostsWithSuite: ReadonlySet<string>;
  /** Set in a run that looks for source lines. */
  readonly callers?: CallerWatch | undefined;
  /** Records the beginning of the trial. */
  begin(): void;
  inject(fault: Fault): unknown;
  /** Starts a host's programs again, and waits until they are ready. Returns false if they were still running. */
  restart(host: string): Promise<boolean>;
}
