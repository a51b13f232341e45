import type { Label, Participant, Response } from '../../../../../checkers/serial/outcome.ts';
import type { Fault } from '../../../../core/faults/fault.ts';
import type { HttpMessage } from '../../../../core/protocols/http/reader.ts';
import type { TestOperation, TestSurvey, Trial } from '../../../../core/world/interleaving.ts';
import type { Host, Running } from '../../../node/machine/host.ts';
import type { Simulation } from '../../../sim/simulation.ts';
import type { StreamSocket } from '../../../sim/sockets/stream-socket.ts';
import type { TesterProcess } from '../tester-process.ts';
import type { CallerWatch } from './callers/caller-watch.ts';
import type { Sender } from './sender.ts';
import type { Survey, SurveyedCall } from './survey.ts';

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

/** Watches the calls and the state of the system under test, and performs a trial on it. */
export interface Observer {
  /** Receives the calls of the undisturbed test. */
  onCall: ((call: SurveyedCall) => void) | undefined;
  watch(client: StreamSocket, server: StreamSocket): void;
  /** Receives the server's end of each connection that Momus itself opens. */
  onOwnConnection?(server: StreamSocket): void;
  watchFiles(host: string): void;
  /** Marks a connection on which the test sends its operations. */
  addTestConnection(client: StreamSocket): void;
  /** Whether a mock in the test's process sends this request. `isTestWaiting` is set if the test itself waits for a response. */
  isCallback(client: StreamSocket, isTestWaiting: boolean): boolean;
  surveyOf(survey: Survey): TestSurvey;
  responseOf(message: HttpMessage): Response;
  /** Does the work that all trials of an operation share. */
  prepare(survey: TestSurvey): Promise<void>;
  /** Returns the `TrialOutcome`. */
  perform(setting: TrialSetting): Promise<object>;
}
