import { UsageError } from '../../../core/errors/usage-error.ts';
import type { ResolvedSpec } from '../../../core/spec/resolve.ts';
import { isSimulated } from '../../../core/world/world.ts';
import { DEFAULT_STATE_LIMIT, declaredCrashLimit } from '../../../search/crash-points/search.ts';
import { readCount } from '../../flags/read-count.ts';
import type { TestFlags } from '../../flags/test-flags.ts';

type Flags = Pick<TestFlags, 'crashPoints' | 'verifyDeterminism'>;

/** Returns the number of crash states to try, or undefined if neither the flag nor the test requests crash points. */
export function crashLimitOf(
  resolved: ResolvedSpec,
  { crashPoints, verifyDeterminism }: Flags,
): number | undefined {
  const { spec } = resolved;
  const declared = verifyDeterminism ? undefined : declaredCrashLimit(resolved);
  if (crashPoints === undefined && declared === undefined) return undefined;
  if (!isSimulated(spec.world))
    throw new UsageError(`crash points need virtual time, which the ${spec.world} world does not have`);
  if (spec.crash !== undefined)
    throw new UsageError(
      '--crash-points: this spec describes a single crash state; remove its "crash" setting to try all crash points',
    );
  if (typeof crashPoints === 'string' && crashPoints !== '') return readCount(crashPoints, '--crash-points');
  return declared ?? DEFAULT_STATE_LIMIT;
}
