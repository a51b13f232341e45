import { UsageError } from '../../../core/errors/usage-error.ts';
import { accepting } from '../../../core/spec/accept.ts';
import { autoWorld, chosenWorld } from '../../../core/spec/auto-world.ts';
import { readSpecFile, readSpecFlags } from '../../../core/spec/file/read-spec.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import type { Setting } from '../../../core/spec/settings/setting.ts';
import { ALL_SETTINGS, flagName, SETTINGS } from '../../../core/spec/settings/settings.ts';
import { own } from '../../../core/world/own.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { type TestFlags, typedBehind } from '../../flags/test-flags.ts';
import { freshSeed } from './seeds.ts';

/** The nemesis that crash points imply in a spec test. The system model must permit it. */
const POWER_LOSS = [{ name: 'disk', parameters: { kinds: 'lose-unsynced' } }];

/** The test that a command line asks for; throws a `UsageError` that names every mistake in it. */
export async function readTest(system: string | undefined, flags: TestFlags): Promise<ResolvedSpec> {
  const hasCrashPoints = flags.crashPoints !== undefined;
  const other = (['explore', 'mutate', 'verifyDeterminism', 'nemesis'] as const).find((name) => flags[name]);
  if (hasCrashPoints && other !== undefined)
    throw new UsageError(`--crash-points cannot be combined with --${other.replace('D', '-d')}`);
  const given = readSpecFlags(settingsOf(system, flags), flagOf);
  const file = flags.spec === undefined ? undefined : readSpecFile(flags.spec);
  const input = {
    ...file?.data,
    ...given,
    model: { ...file?.data.model, ...given.model },
    ...accepting(file?.data.accept, given.accept),
  };
  const linux = { ...file?.data.linux, ...given.linux };
  const registry = await registryWith(input);
  if (input.system === undefined)
    throw new UsageError(`name a system to test: ${Object.keys(registry.systems).join(', ')}`);
  const named = own(registry.systems, input.system);
  const needsVirtualTime = flags.explore || flags.mutate || flags.verifyDeterminism || hasCrashPoints;
  const isOpen = named !== undefined && chosenWorld(input.world) === undefined;
  return resolveSpec(
    {
      ...input,
      ...(isOpen && needsVirtualTime && { world: autoWorld(named, input, true) }),
      ...(hasCrashPoints && named !== undefined && { nemeses: POWER_LOSS }),
      ...(Object.keys(linux).length === 0 ? {} : { linux }),
      system: input.system,
      seed: input.seed ?? freshSeed(),
    },
    registry,
    // Errors in flags need no file location, because their messages name the flag.
    (path) => (String(path[0]) in given ? undefined : file?.locate(path)),
  );
}

/** The settings given by flags, in the shape of a spec file. */
function settingsOf(system: string | undefined, flags: TestFlags): Record<string, unknown> {
  const given: Record<string, unknown> = system === undefined ? {} : { system };
  for (const [path, { flag, read = (typed: unknown) => typed }] of ALL_SETTINGS) {
    const typed = typedBehind(flag, flags);
    if (typed === undefined) continue;
    const [name = '', within] = path.split('.');
    const value = read(typed as never);
    given[name] = within === undefined ? value : { ...(given[name] as object), [within]: value };
  }
  return given;
}

/** The flag for a setting, for use in error messages. */
function flagOf(path: readonly PropertyKey[]): string {
  const [first, second] = path.map(String);
  const setting = own<Setting>(SETTINGS, `${first}.${second}`) ?? own<Setting>(SETTINGS, first!);
  return setting?.flag === undefined ? `--${first}` : flagName(setting.flag);
}
