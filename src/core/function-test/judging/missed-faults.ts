import { blindSpot } from '../../../../checkers/blind-spot.ts';
import type { Verdict } from '../../../../checkers/checker.ts';
import { identity } from '../../../../checkers/history/identity.ts';
import { REPAIRS } from '../../faults/repair.ts';
import { blindSpotVerdicts } from '../../spec/blind-spots.ts';
import type { Script, ScriptedFault } from '../../spec/script.ts';
import { formatDuration } from '../../world/nanos.ts';

/** Maximum number of faults named in the message. */
const MAX_NAMED = 3;

/** Reports a blind spot if scripted faults were not injected. A test injects only faults that are due during one of its `faults(...)` calls. */
export function missedFaults(
  { faults = [] }: Partial<Script> = {},
  injected: readonly ScriptedFault[] = [],
): Verdict[] {
  const scripted = faults.filter(isFault);
  const missed = new Set(scripted);
  for (const { at: began, ...fault } of injected) {
    // A fault may begin later than planned if the previous fault was still in progress.
    const planned = scripted.findLast(
      (candidate) => missed.has(candidate) && candidate.at <= began && isSame(candidate, fault),
    );
    if (planned !== undefined) missed.delete(planned);
  }
  if (missed.size === 0) return [];
  const names = [...missed].slice(0, MAX_NAMED).map(({ kind, at }) => `${kind} at ${formatDuration(at)}`);
  const more = missed.size > MAX_NAMED ? ' ...' : '';
  const text =
    missed.size === scripted.length
      ? 'no fault of the script was injected: none was due during a call of faults(...)'
      : `${missed.size} of ${scripted.length} faults of the script were not injected, because they were due outside any call of faults(...): ${names.join(', ')}${more}`;
  return blindSpotVerdicts('vacuity', [blindSpot('ineffective-fault:script', text)]);
}

const isFault = ({ kind }: ScriptedFault): boolean => !(kind in REPAIRS);

const isSame = ({ at: _, ...planned }: ScriptedFault, fault: object): boolean =>
  identity(planned) === identity(fault);
