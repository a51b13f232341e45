import { realpathSync } from 'node:fs';
import { UsageError } from '../../core/errors/usage-error.ts';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import { placeOf } from '../local/programs/required.ts';
import { isOwn } from './kernel/files/own-directories.ts';

/** Throws a `UsageError` if a server is installed where each node has files of its own in place of the real ones: it would miss its libraries. */
export function refuseOutOfSight(requires: readonly ServerBinary[] = []): void {
  const hidden = requires
    .flatMap((one) => placeOf(one) ?? [])
    .map((place) => realpathSync(place))
    .find(isOwn);
  if (hidden !== undefined)
    throw new UsageError(
      `${hidden} is out of sight in virtual time, where each node has a /dev/shm and a /tmp of its own: install it in another folder`,
    );
}
