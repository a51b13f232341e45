import type { Response } from '../../../../../checkers/serial/outcome.ts';
import { isSafeMethod, methodOf } from '../../../../core/protocols/http/reader.ts';
import type { TestOperation } from '../../../../core/world/interleaving.ts';
import type { TrialSetting } from './trial-setting.ts';

/** The most reads of the test that observe one state. */
const MAX_READS = 12;

/**
 * Sends the reads of the test that are nearest to operation A. Observing must change nothing, so a GET that writes, as to fill a cache or
 * to extend a session, is sent only at the very end of a trial.
 */
export async function readState(
  { all, sender, operations, participants }: TrialSetting,
  isLast: boolean,
): Promise<Record<string, Response>> {
  const first = operations.A.number;
  const distanceOf = ({ number }: TestOperation) => (number >= first ? number - first : 2 * (first - number));
  const keys = new Set<string>();
  const isNew = ({ text, request }: TestOperation) => {
    const key = JSON.stringify([text, request?.headers, request?.body]);
    return !keys.has(key) && Boolean(keys.add(key));
  };
  const isGet = ({ request }: TestOperation) => request !== undefined && isSafeMethod(methodOf(request));
  const chosen = all
    .filter(({ epoch }) => epoch === operations.A.epoch)
    .filter((operation) => (operation.isRead || (isLast && isGet(operation))) && sender.canSend(operation))
    .sort((a, b) => distanceOf(a) - distanceOf(b))
    .filter(isNew)
    .slice(0, MAX_READS)
    .sort((a, b) => Number(b.isRead) - Number(a.isRead));
  const routes = participants.map(({ route }) => route);
  const reads: Record<string, Response> = {};
  for (const read of chosen) {
    const count = routes.push(read.route) && routes.filter((route) => route === read.route).length;
    const response = await sender.read(read);
    if (response !== undefined) reads[count === 1 ? read.route : `${read.route} (${count})`] = response;
  }
  return reads;
}
