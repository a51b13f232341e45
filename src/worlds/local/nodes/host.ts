import { closeSync, fsyncSync, openSync, readFileSync, writeSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../core/faults/fault.ts';
import { type Nanos, SECOND } from '../../../core/world/nanos.ts';
import {
  type Effect,
  type NodeContext,
  type NodeProgram,
  type RequestId,
  StoppedError,
} from '../../../core/world/node-program.ts';
import { randomOf } from '../../../core/world/random.ts';
import type { SimDeployment } from '../../../core/world/system.ts';
import { loadWallClock } from '../libc.ts';
import { recordFatalErrors } from './end.ts';
import { Files } from './files.ts';
import { decodeFrame, encodeFrame, type Frame, packed, unpacked } from './frames.ts';
import { Liar } from './liar.ts';
import { NodeServer } from './node-server.ts';
import { Peers } from './peers.ts';
import type { NodeTask } from './task.ts';
import { Timers } from './timers.ts';

/** The wall clock reading at the task's epoch, in ns. It matches the simulator's initial time. */
const INITIAL_WALL_CLOCK = 1_000_000 * SECOND;

/** A response that is relayed through the node to which the client is connected. */
interface RelayedReply {
  readonly request: RequestId;
  readonly answer: unknown;
}

/**
 * Runs one node's actor in this process, with real sockets, clocks, timers and files. Any error that the actor throws
 * ends the process. Resolves once the node is listening.
 */
export async function hostNode({ program: createProgram }: SimDeployment, task: NodeTask): Promise<void> {
  const self = task.nodes.find(({ id }) => id === task.node)!;
  let program: NodeProgram<unknown, unknown> | null = null;
  /** Events that arrived before the actor started. */
  let earlyEvents: (() => void)[] = [];

  /** Delivers an event to the actor. All events pass through here. */
  const dispatch = (event: (program: NodeProgram<unknown, unknown>) => Effect | undefined): void => {
    if (program === null) {
      earlyEvents.push(() => dispatch(event));
      return;
    }
    try {
      const effect = event(program);
      if (effect instanceof Promise) effect.catch(crash);
    } catch (error) {
      crash(error);
    }
  };

  const onFrame = (from: NodeId, { kind, content }: Frame): void => {
    if (kind !== 'pass-on') {
      liar.observe(content);
      dispatch((actor) => actor.onMessage(from, content));
    } else server.reply((content as RelayedReply).request, unpacked((content as RelayedReply).answer));
  };
  const begin = (): void => {
    if (program !== null) return;
    try {
      program = createProgram(context);
    } catch (error) {
      crash(error);
    }
    dispatch((actor) => actor.onStart?.());
    const events = earlyEvents;
    earlyEvents = [];
    for (const event of events) event();
  };

  const transmit = (to: NodeId, content: unknown): void => {
    const frame: Frame = { kind: content instanceof Uint8Array ? 'bytes' : 'json', content };
    if (to !== task.node) peers.send(to, frame);
    else {
      // Deliver a message to self asynchronously and as a serialized copy, as the network would.
      const copy = decodeFrame(encodeFrame(frame))!;
      setImmediate(() => onFrame(to, copy));
    }
  };

  const starts = countStart(task.home);
  const random = randomOf(task.seed).fork(`node/${task.node}/${starts}`);
  const liar = new Liar(task.node, random.fork('lies'));
  liar.setPolicy(task.lies);
  const wallClock = task.clock === 'libc' ? await loadWallClock(task.epoch) : nodeClock(task.epoch);
  const peers = await Peers.open({ self, nodes: task.nodes, transport: task.transport, onFrame });
  const server = await NodeServer.open({
    address: self.address,
    onRequest: (request, query) => dispatch((actor) => actor.onRequest?.(request, query)),
    begin,
    leads: () => program?.leads?.() ?? false,
    lie: (policy) => liar.setPolicy(policy),
    member: (node, isWanted) => dispatch((actor) => actor.onMember?.(node, isWanted)),
    clock: () => wallClock() + task.epoch * SECOND,
  });
  const timers = new Timers((name) => dispatch((actor) => actor.onTimer?.(name)));
  const disk = new Files(task.data, (tag, error) => dispatch((actor) => actor.onSynced?.(tag, error)));
  const began = process.hrtime.bigint();
  const crash = recordFatalErrors(task);

  const context: NodeContext<unknown> = {
    id: task.node,
    peers: task.nodes.map(({ id }) => id).filter((id) => id !== task.node),
    random,
    wallClock: () => INITIAL_WALL_CLOCK + wallClock(),
    monotonic: () => Number(process.hrtime.bigint() - began),
    send(to, message) {
      for (const outgoing of liar.falsify(message)) transmit(to, outgoing);
    },
    reply(request, answer) {
      if (server.reply(request, answer)) return;
      const content: RelayedReply = { request, answer: packed(answer) };
      for (const peer of context.peers) peers.send(peer, { kind: 'pass-on', content });
    },
    setTimer: (name, delay) => timers.set(name, delay),
    cancelTimer: (name) => timers.cancel(name),
    disk,
    trace: (event) => server.trace(event),
    stop: (reason) => crash(new StoppedError(reason)),
  };
  if (!task.waits || starts > 1) begin();
}

/** Returns a wall clock in ns since `epoch`, with Node's millisecond precision. */
function nodeClock(epoch: number): () => Nanos {
  return () => (Date.now() - epoch * 1_000) * 1e6;
}

/** Increments and returns the node's start count, which gives each start its own random stream. */
function countStart(home: string): number {
  const file = join(home, 'starts');
  let starts = 0;
  try {
    starts = Number(readFileSync(file, 'utf8'));
  } catch {
    // This is the first start.
  }
  const descriptor = openSync(file, 'w');
  writeSync(descriptor, String(starts + 1));
  fsyncSync(descriptor);
  closeSync(descriptor);
  return starts + 1;
}
