import { promises } from '../../../checkers/any-run/promises.ts';
import { type Checker, DEFAULT_BUDGET, type Verdict } from '../../../checkers/checker.ts';
import { runChecker } from '../../../checkers/compose.ts';
import type { BlindSpotName } from '../../../checkers/glossary/blind-spots.ts';
import type { History } from '../../../histories/history.ts';
import { PROCEDURE_STEP, type ProcedureStep } from '../../../histories/maintenance-events.ts';
import type { Op } from '../../../histories/op.ts';
import { replaceInvalidBytes } from '../../../histories/text/utf8.ts';
import type { Thrown } from '../../core/errors/thrown.ts';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { NodeId } from '../../core/faults/fault.ts';
import { unreadLines } from '../../core/function-test/judging/unread-lines.ts';
import { LineInbox } from '../../core/function-test/program-messages/line-inbox.ts';
import { messageRecorder } from '../../core/function-test/program-messages/message-recorder.ts';
import { withSpecInvariants } from '../../core/function-test/program-messages/spec-invariants.ts';
import { Recording } from '../../core/function-test/run/recording.ts';
import { Ledger } from '../../core/ledger/ledger.ts';
import { LogMatcher } from '../../core/ledger/log-matcher.ts';
import { MAX_LINE } from '../../core/text/line-reader.ts';
import type { ProcessDeployment } from '../../core/world/process-deployment.ts';
import { CLIENT_ERROR, HOOK_ERROR, PROGRAM_LINE, PROGRAM_OUTPUT } from '../../core/world/program-lines.ts';
import { REFERENCE } from '../../core/world/server-api.ts';
import { groupOf, type Topology } from '../../core/world/topology.ts';
import { isSimulated, type Observation, type World } from '../../core/world/world.ts';
import type { UnjudgedRun } from '../judging/judge.ts';
import { ClientErrors } from './client-errors.ts';
import { ClusterRecorder } from './cluster-recorder.ts';
import type { Monitor } from './monitor.ts';
import { replacedLeaderVerdicts } from './replaced-leaders.ts';

/** Polling interval for the files that real processes write, in ms. */
const POLL_INTERVAL = 100;

/** The length of the output that is searched again, since it may end within a crash report. */
const OVERLAP = 8_000;

/**
 * The ledger of a spec test: the invariants and uncaught errors that its programs report. They are stored apart from
 * the history, so reporting them does not change it.
 */
export class ProgramLedger implements Monitor {
  private readonly cluster = new ClusterRecorder();
  private world: World | undefined;
  /** In real time, the clock restarts when the servers are ready. */
  private hasClock = false;
  private readonly now = () => (this.hasClock ? this.world!.now() : 0);
  private readonly recording = new Recording(this.now);
  private readonly ledger = new Ledger(this.now);
  private readonly recorder = messageRecorder(this.recording, this.ledger);
  private readonly clientErrors = new ClientErrors();
  private readonly writers = new Map<NodeId, object>();
  private readonly inboxes = new Map<NodeId, LineInbox>();
  /** The latest output of each node. A program may print one crash report with many writes. */
  private readonly outputs = new Map<NodeId, string>();
  private hookError: string | undefined;
  private matcher: LogMatcher | undefined;
  private timer: NodeJS.Timeout | undefined;
  /** The index of the first event after an assertion was violated. A run from a snapshot checks its earlier events again. */
  private violatedAt: number | undefined;
  /** A longer line ends the run, which can no longer pass. */
  private hasLongLine = false;
  /** The node of the latest kill of a single process. */
  private struck: NodeId = '';

  /** Reports a violated assertion across nodes at the next event of the history. */
  readonly assertionCheck: Pick<Checker, 'name' | 'online'> = {
    name: 'assertions',
    online: () => ({
      observe: ({ index }) => (index === this.violatedAt ? this.ledger.assertions.firstViolation! : null),
    }),
  };

  /** The file to which the real processes of a node write their lines. */
  readonly lineFileOf = (node: NodeId): string => {
    if (!this.inboxes.has(node)) this.inboxes.set(node, new LineInbox());
    this.timer ??= setInterval(() => this.readInboxes(), POLL_INTERVAL).unref();
    return this.inboxes.get(node)!.file;
  };

  /** Wraps a world so that program reports go to this ledger instead of to its observers. */
  watch(world: World): World {
    this.world = world;
    this.hasClock = isSimulated(world.kind);
    world.watchServers?.({
      onStart: (node) => {
        this.readInboxes();
        this.matcher?.end([node]);
        this.ledger.assertions.noteStart(node);
        this.cluster.noteStart(node, this.now());
      },
      onOutput: (node, stream, text) => {
        this.cluster.noteOutput(node, replaceInvalidBytes(text));
        if (node !== REFERENCE) this.matcher?.add(node, stream, text, this.now());
      },
      onRole: (node, leads) => this.cluster.noteRole(node, leads && node !== REFERENCE, this.now()),
    });
    const observe = (listener: (observation: Observation) => void) =>
      world.observe?.((observation) => {
        const { f, node = '', value } = observation;
        const step = f === PROCEDURE_STEP ? (value as ProcedureStep) : undefined;
        if (step?.replacesData) this.ledger.assertions.noteNewDisk(node);
        if (step?.losesWrites) this.ledger.assertions.noteRestore();
        if (f === PROGRAM_LINE) this.addLine(node, value as string);
        else if (f === PROGRAM_OUTPUT) this.addOutput(node, value as string);
        else if (f === CLIENT_ERROR) this.clientErrors.add(value as Thrown, this.now());
        else if (f === HOOK_ERROR) this.hookError ??= value as string;
        else listener(observation);
      });
    // Install the invariant handler inside `run`, which serializes simulations, so that only one handler is active at a time.
    const runWatched: World['run'] = (body) =>
      world.run(() => withSpecInvariants((note) => this.recording.note('the system', note), body));
    const hasRealClients = world.kind === 'linux' || world.kind === 'running';
    const run: World['run'] = (body) =>
      hasRealClients ? this.clientErrors.catchDuring(() => runWatched(body), this.now) : runWatched(body);
    return { ...world, observe, run };
  }

  /** Receives each event of the history. */
  onEvent(event: Op): 'stop' | undefined {
    this.hasClock = true;
    this.cluster.onEvent(event);
    if (this.ledger.assertions.hasViolation) this.violatedAt ??= event.index;
    // A fault excuses no earlier output.
    if (event.process === 'nemesis' && event.type === 'invoke') this.searchOutputs();
    if (event.process === 'nemesis') this.ledger.observe(event);
    // The replacement of a killed child process has lost its volatile state.
    if (event.f === 'process/kill-one' && event.type === 'invoke')
      this.struck = (event.value as { readonly node: NodeId }).node;
    else if (event.f === 'process/kill-one') this.ledger.assertions.noteStart(this.struck);
    const { health, leadingActors } = this.world!;
    if (health === undefined && leadingActors) this.cluster.noteLeaders(leadingActors(), event.time);
    return this.hasLongLine ? 'stop' : undefined;
  }

  results(): Partial<UnjudgedRun> {
    const { cluster, ledger, world } = this;
    return {
      cluster: cluster.facts(world!.nodes.length, ledger.assertions.elections),
      logs: cluster.livelockLogs,
    };
  }

  configure({ mayEnd = [], assertions = [] }: ProcessDeployment, topology: Topology): void {
    if (topology.length > 1) this.ledger.assertions.groupOf = (node) => groupOf(topology, node)?.name ?? '';
    this.ledger.permitted = mayEnd;
    this.matcher = new LogMatcher(assertions, this.ledger.assertions);
  }

  addBlindSpot(name: BlindSpotName, description: string): void {
    this.ledger.addBlindSpot(name, description);
  }

  private addOutput(node: NodeId, text: string): void {
    const output = (this.outputs.get(node) ?? '') + text;
    this.outputs.set(node, output);
    if (output.length > 8 * OVERLAP) this.searchOutputs([node]);
  }

  private searchOutputs(nodes: readonly NodeId[] = [...this.outputs.keys()]): void {
    for (const node of nodes) {
      const output = this.outputs.get(node)!;
      this.ledger.addOutput(node, output, true);
      if (output.length > OVERLAP)
        this.outputs.set(
          node,
          output.slice(output.indexOf('\n', output.length - OVERLAP) + 1).slice(-OVERLAP),
        );
    }
  }

  private addLine(node: NodeId, line: string): void {
    this.hasLongLine ||= line.length > MAX_LINE;
    if (!this.writers.has(node)) this.writers.set(node, {});
    const writer = this.writers.get(node)!;
    const message = this.recorder.read(writer, 'a program', line);
    // The reference node is not a member of the cluster, so it need not agree with the others.
    if (message !== null && !(node === REFERENCE && 'assertion' in message))
      this.recorder.message(writer, node, message);
  }

  /** The verdicts on everything that the programs reported. Empty if they reported nothing. Throws if the module is broken. */
  verdicts(history: History): Verdict[] {
    if (this.hookError !== undefined) throw new UsageError(this.hookError);
    this.readInboxes();
    this.searchOutputs();
    this.matcher?.end();
    const reported = this.recording.history;
    const others = [
      ...this.ledger.verdicts(history, undefined),
      ...this.clientErrors.verdicts(),
      ...replacedLeaderVerdicts(history, this.cluster.leaders),
    ];
    if (reported.length === 0) return others;
    const verdict = runChecker(promises(), reported, { budget: DEFAULT_BUDGET });
    // Drop the event references, because these events are not in the history that reports show.
    const anomalies = verdict.anomalies.map(({ since: _, ...anomaly }) => ({ ...anomaly, ops: [] }));
    return [{ ...verdict, anomalies }, ...unreadLines(reported), ...others];
  }

  close(): void {
    clearInterval(this.timer);
    for (const inbox of this.inboxes.values()) inbox.close();
  }

  private readInboxes(): void {
    for (const [node, inbox] of this.inboxes) for (const line of inbox.take()) this.addLine(node, line);
  }
}
