import { UsageError } from '../../core/errors/usage-error.ts';
import {
  DISK_SABOTAGE,
  OPERATION_SABOTAGE,
  parseSabotage,
  type Sabotage,
} from '../../core/faults/sabotage/sabotage.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import { inQuotes } from '../../core/text/in-quotes.ts';
import { isSimulated } from '../../core/world/world.ts';

/** The sabotage that a spec asks for. Throws a `UsageError` if its text is invalid, or its world runs in real time. */
export function sabotageOf({ sabotage: text, world }: TestSpec): Sabotage | undefined {
  if (text === undefined) return undefined;
  const sabotage = parseSabotage(text);
  if (sabotage === undefined)
    throw new UsageError(
      `--sabotage: ${inQuotes(text)} is invalid; write KIND:HOST (${DISK_SABOTAGE.join(', ')}) or KIND:OPERATION (${OPERATION_SABOTAGE.join(', ')})`,
    );
  requireSabotageSupport('--sabotage', world);
  return sabotage;
}

/** Throws a `UsageError` for a world that cannot be sabotaged. */
export function requireSabotageSupport(flag: string, world: TestSpec['world']): void {
  if (!isSimulated(world))
    throw new UsageError(`${flag}: the ${world} world runs in real time and cannot be sabotaged`);
}
