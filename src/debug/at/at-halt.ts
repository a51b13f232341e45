// Runs a command or evaluates an expression on a host of a halted run. This module is loaded in the run's process.
import type { NodeId } from '../../core/faults/fault.ts';
import { formatDuration, MINUTE, type Nanos } from '../../core/world/nanos.ts';
import { askParent, sendToParent } from '../../worlds/hosts/worker-process/conversation.ts';
import {
  type Evaluated,
  type HaltCallback,
  type HaltedRun,
  type HostsOfRun,
  holdTime,
} from '../../worlds/sim/moments/halt.ts';
import type { FromPast, PastTask } from './messages.ts';
import { evaluateInNode, stateOfNodes } from './nodes.ts';

/** A command is killed after this much virtual time without new input, since it might never exit. */
const COMMAND_TIMEOUT: Nanos = 10 * MINUTE;

/** The shell's exit codes for a command that cannot be run, and for one that was killed. */
const NOT_RUN = 127;
const KILLED = 137;

const send = (message: FromPast) => sendToParent(message);

export const atHalt: HaltCallback = async (run, data) => {
  await askParent({ what: 'reached' } satisfies FromPast);
  const task = data as PastTask;
  const { sim, hosts } = run;
  // The run now diverges from the stored one. It continues until the command is done, even if the test ends.
  sim.isSpared = true;
  sim.isOver = () => false;
  if (hosts === undefined) {
    inspectNodes(run, task);
    return;
  }
  const host = chooseHost(mainHosts(hosts), hosts.names, task.host);
  const session = new HostSession(run, host);
  reportHostState(run, hosts, host);
  if (task.expression === undefined) session.execute(hosts, task.command ?? ['sh']);
  else {
    const { evaluate } = hosts;
    if (evaluate === undefined)
      refuse('its programs are not simulated: an expression needs a simulated Node.js program');
    session.evaluate(task.expression, (expression, done) => {
      const why = evaluate(host, expression, done);
      if (why !== null) refuse(why);
    });
  }
};

function inspectNodes(run: HaltedRun, { host, command, expression }: PastTask): void {
  const { sim } = run;
  const names = sim.nodeIds;
  if (names.length === 0)
    refuse('its nodes communicate over stdin and stdout, and cannot run other commands');
  if (command !== undefined)
    refuse(
      `${names[0]} runs an actor and cannot run commands; omit the command to print the state of the nodes, or use --eval to print part of it`,
    );
  if (expression !== undefined) {
    const node = chooseHost(names, names, host);
    new HostSession(run, node).evaluate(expression, (text, done) => done(evaluateInNode(sim, node, text)));
    return;
  }
  if (host !== undefined) chooseHost(names, names, host);
  send({ what: 'output', stream: 'stdout', text: `${JSON.stringify(stateOfNodes(sim, host), null, 2)}\n` });
  new HostSession(run, host ?? null).end(0);
}

function refuse(why: string): never {
  send({ what: 'refused', why });
  throw new Error(why);
}

/** Returns the requested host, which may be any of `all`, or else the only host in `main`. */
function chooseHost(main: readonly NodeId[], all: readonly NodeId[], requested: NodeId | undefined): NodeId {
  if (main.length === 0) refuse('there is no host yet at that moment');
  const choices = main.join(', ');
  if (requested !== undefined)
    return all.includes(requested)
      ? requested
      : refuse(`--host: ${requested} does not exist at that moment; choose from ${choices}`);
  return main.length === 1 ? main[0]! : refuse(`choose a host with --host: ${choices}`);
}

/** The hosts that run programs, or all hosts if none does. */
function mainHosts(hosts: HostsOfRun): readonly NodeId[] {
  const main = hosts.names.filter((name) => hosts.hasPrograms(name));
  return main.length > 0 ? main : hosts.names;
}

function reportHostState({ sim }: HaltedRun, hosts: HostsOfRun, host: NodeId): void {
  const why = hosts.whyDown(host);
  if (why !== null)
    send({ what: 'note', text: `${host} is down at that moment: ${why}; its files are still available` });
  if (sim.machines.get(host)?.resume())
    send({ what: 'note', text: `${host} is paused at that moment, and resumes from here` });
}

/** A session on a host, from the halt until its command or expressions are done. */
class HostSession {
  private readonly run: HaltedRun;
  private readonly host: NodeId | null;
  private readonly began: Nanos;
  private timeout = { wake: null as (() => void) | null };

  constructor(run: HaltedRun, host: NodeId | null) {
    this.run = run;
    this.host = host;
    this.began = run.sim.now;
  }

  execute(hosts: HostsOfRun, command: readonly [string, ...string[]]): void {
    this.restartTimeout(command[0]);
    hosts.execute(this.host!, {
      command,
      input: (take) =>
        holdTime(this.run, async () => {
          const text = await this.askForInput();
          this.restartTimeout(command[0]);
          take(text === null ? null : Buffer.from(text));
        }),
      onOutput: (stream, text) => send({ what: 'output', stream, text }),
      onEnd: ({ exitCode, error }) => {
        if (exitCode === null && error !== null) send({ what: 'note', text: error });
        this.end(exitCode ?? NOT_RUN);
      },
    });
  }

  /** Evaluates one expression or, if `expression` is true, each line of input. */
  evaluate(
    expression: string | true,
    evaluator: (text: string, done: (result: Evaluated) => void) => void,
  ): void {
    // Input from a pipe can contain several lines, so queue them.
    const lines: string[] = [];
    const next = () =>
      holdTime(this.run, async () => {
        while (lines.length === 0) {
          const text = await this.askForInput();
          if (text === null) return this.end(0);
          lines.push(...text.split('\n').filter((line) => line.trim() !== ''));
        }
        evaluateOne(lines.shift()!, next);
      });
    const evaluateOne = (text: string, then: (isError: boolean) => void) => {
      this.restartTimeout('the expression');
      evaluator(text, (result) => {
        send({ what: 'output', stream: result.isError ? 'stderr' : 'stdout', text: `${result.text}\n` });
        then(result.isError);
      });
    };
    if (expression === true) next();
    else evaluateOne(expression, (isError) => this.end(isError ? 1 : 0));
  }

  /** Reports the exit code and abandons the run, discarding everything that happened since the halt. */
  end(exitCode: number): void {
    const { run, host, began } = this;
    send({ what: 'ended', host, exitCode, took: run.sim.now - began });
    holdTime(run, async () => {
      throw new Error('the run was left');
    });
  }

  private askForInput(): Promise<string | null> {
    const { host, run } = this;
    return askParent({ what: 'input', host: host!, now: run.sim.now } satisfies FromPast);
  }

  private restartTimeout(name: string): void {
    const { sim } = this.run;
    this.timeout.wake = null;
    this.timeout = sim.at(sim.now + COMMAND_TIMEOUT, () => {
      send({
        what: 'note',
        text: `${name} has not ended after ${formatDuration(COMMAND_TIMEOUT)} of virtual time`,
      });
      this.end(KILLED);
    });
  }
}
