import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../core/watchdog/deadline.ts';
import type { MessageNetwork } from './message-network.ts';

/** The window in which messages are counted, ms. It spans several periods of timer-driven nodes. */
const WINDOW_MS = 1_000;

/** Fewer messages per window are not a storm. */
const MIN_MESSAGES = 200;

/** The maximum number of windows that nodes get to process their backlog. */
const MAX_WINDOWS = 4;

/** Nodes count as silent when their message rate drops by this factor. */
const SILENCE_FACTOR = 20;

/**
 * A storm sends at least this many messages after delivery stops. This excludes a token that circles a ring forever,
 * which causes only one more message.
 */
const MIN_BACKLOG = 100;

/**
 * Detects a message storm by stopping all delivery and checking whether the nodes fall silent. If they do, their many messages were all reactions
 * to other messages, and would have continued forever. Unlike a rate threshold, this works on a slow machine, where a storm is no faster than
 * timer-driven gossip. Delivery is not restored, so call this only at the end of a run.
 */
export async function fallSilent(network: MessageNetwork): Promise<boolean> {
  const start = network.sent;
  await sleep(WINDOW_MS);
  const baseline = network.sent - start;
  if (baseline < MIN_MESSAGES) return false;
  network.delivers = false;
  const sentAtCut = network.sent;
  for (let i = 0; i < MAX_WINDOWS; i++)
    if (await isSilent(network, baseline / SILENCE_FACTOR)) return network.sent - sentAtCut >= MIN_BACKLOG;
  return false;
}

/**
 * Whether fewer than `limit` messages are sent in one window. On a busy machine the window is stretched, so that slow
 * nodes are not mistaken for silent nodes.
 */
async function isSilent(network: MessageNetwork, limit: number): Promise<boolean> {
  const end = network.sent + limit;
  const deadline = new Deadline(WINDOW_MS);
  await sleep(WINDOW_MS);
  while (network.sent < end && !deadline.isOver) await sleep(WINDOW_MS / 10);
  return network.sent < end;
}
