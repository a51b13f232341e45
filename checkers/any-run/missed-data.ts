import type { History } from '../../histories/history.ts';
import { INFO, NEMESIS } from '../../histories/op.ts';
import { REVISIT, type Revisit } from '../../histories/revisit-events.ts';
import { blindSpot } from '../blind-spot.ts';
import type { BlindSpot } from '../checker.ts';

export const MISSED_DATA = 'ineffective-fault:power-loss';

/**
 * In the `linux` world, a power loss affects only one directory. It has reached the data if a program then reads a file that it had
 * written there, or looks for it in vain. A log of messages is only written again. Returns undefined if the history has no such
 * power loss.
 */
export function missedData(history: History): BlindSpot[] | undefined {
  let hasLoss = false;
  const accesses = new Map<string, Set<Revisit['access']>>();
  for (let i = 0; i < history.length; i++) {
    if (history.process[i] !== NEMESIS || history.type[i] !== INFO) continue;
    const value = history.value(i) as Partial<Revisit & { writtenFiles: number }> | null;
    hasLoss ||= typeof value?.writtenFiles === 'number';
    if (history.fName(i) !== REVISIT) continue;
    accesses.getOrInsert(`${history.node(i)} ${value?.file}`, new Set()).add(value!.access!);
  }
  if (!hasLoss) return undefined;
  if (accesses.values().some((seen) => seen.has('read') || !seen.has('write'))) return [];
  const text =
    'no power loss reached the data: no node read back a file that it had written to its disk; in real time, power losses miss /tmp, ' +
    'and for a server everything but node.data, so move the data or use --world virtual';
  return [blindSpot(MISSED_DATA, text)];
}
