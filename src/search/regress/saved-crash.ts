import type { SavedCrashPoint } from '../../core/spec/past-failure.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import type { TestSpec } from '../../core/spec/test-spec.ts';
import type { CrashPoint } from '../../core/world/crash-points.ts';
import type { RunResult } from '../../run/pool/run-task.ts';
import { actionOf } from '../crash-points/focus.ts';
import { DEFAULT_STATE_LIMIT } from '../crash-points/search.ts';
import type { Driver } from '../driver.ts';
import type { Probes } from './probes.ts';

/** The scripted fault with which a search of crash points has crashed a host. */
function scriptedCrashOf({ crash, script }: TestSpec) {
  const [fault] = script?.faults ?? [];
  if (crash?.state !== undefined || fault === undefined || !('node' in fault)) return undefined;
  const isKill = crash !== undefined && fault.kind === 'process/kill' && fault.on === 'call';
  return isKill || 'state' in fault ? fault : undefined;
}

/** Whether a spec is one state of a search of crash points. */
export function isCrashState(spec: TestSpec): boolean {
  return spec.crash?.state !== undefined || scriptedCrashOf(spec) !== undefined;
}

function withoutCrash(spec: TestSpec): TestSpec {
  const { crash: _, ...test } = spec;
  if (scriptedCrashOf(spec) === undefined) return test;
  // The point may have moved beyond the time at which a shrunk script ends.
  const { until: _until, ...script } = spec.script!;
  return { ...test, script: { ...script, faults: [] } };
}

/** Names the crash point to which the numbers of a spec refer in the current program. */
export async function crashPointOf(spec: TestSpec, probes: Probes): Promise<SavedCrashPoint | undefined> {
  const { crash } = spec;
  const fault = scriptedCrashOf(spec);
  const isSaved = ({ host, address }: CrashPoint): boolean =>
    'at' in address
      ? host === fault?.node &&
        address.at === fault.at &&
        address.nth === fault.nth &&
        (address.on === 'call') === (fault.on === 'call')
      : address.powerLoss === crash?.powerLoss &&
        address.host === crash?.host &&
        address.step === crash?.step;
  const survey = await probes.perform({ ...withoutCrash(spec), crash: { survey: true } });
  const point = survey.state === 'judged' ? survey.crash?.points.find(isSaved) : undefined;
  return point && { host: point.host, action: actionOf(point) };
}

/** Searches the crash points again, because any change of the program renumbers its steps and disk states. */
export async function searchAgain(
  resolved: ResolvedSpec,
  saved: SavedCrashPoint | undefined,
  { driver, store }: { readonly driver: Driver; readonly store: string },
): Promise<RunResult> {
  const { spec } = resolved;
  const declared = resolved.kind === 'function' ? resolved.declared.crashPoints : undefined;
  const crashLimit = Math.max(DEFAULT_STATE_LIMIT, typeof declared === 'number' ? declared : 0);
  const focus = saved ?? { host: spec.crash?.host ?? scriptedCrashOf(spec)?.node };
  const search = { spec: withoutCrash(spec), seeds: [spec.seed], crashLimit, focus };
  return (await driver.run({ ...search, store, keep: 'failures' }))[0]!;
}
