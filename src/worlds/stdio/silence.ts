import { setTimeout as sleep } from 'node:timers/promises';
import { Deadline } from '../../core/watchdog/deadline.ts';
import type { MessageNetwork } from './message-network.ts';

/** Time in which messages are counted, ms. It holds several beats of nodes that send by the clock. */
const WINDOW = 1_000;

/** Fewer messages in that time are no storm. */
const FEWEST = 200;

/** In so many windows nodes deal with what they have received before, at most. */
const MAX_WINDOWS = 4;

/** Nodes are silent when they send less than one message where they usually send so many. */
const SILENT = 20;

/** In a storm nodes still answer at least so many messages that they had not read yet. A token that goes round a ring for ever is one message. */
const LEAST_UNREAD = 100;

/**
 * Whether nodes fall silent once nothing reaches them any more. Then each of their many messages was only the answer to another, and they would go on for ever: however slow the
 * machine is, on which a storm is no faster than the messages of nodes that send by the clock. No message arrives afterwards, so this belongs at the end of a run.
 */
export async function fallSilent(network: MessageNetwork): Promise<boolean> {
  const start = network.sent;
  await sleep(WINDOW);
  const usual = network.sent - start;
  if (usual < FEWEST) return false;
  network.delivers = false;
  const cut = network.sent;
  for (let i = 0; i < MAX_WINDOWS; i++)
    if (await isSilent(network, usual / SILENT)) return network.sent - cut >= LEAST_UNREAD;
  return false;
}

/** Whether fewer messages than that come in a window, which takes longer on a busy machine as long as they are missing. */
async function isSilent(network: MessageNetwork, fewer: number): Promise<boolean> {
  const end = network.sent + fewer;
  const deadline = new Deadline(WINDOW);
  await sleep(WINDOW);
  while (network.sent < end && !deadline.isOver) await sleep(WINDOW / 10);
  return network.sent < end;
}
