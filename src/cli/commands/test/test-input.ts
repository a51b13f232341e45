import { UsageError } from '../../../core/errors/usage-error.ts';
import { mergeAccept } from '../../../core/spec/accept.ts';
import { autoWorld, chosenWorld } from '../../../core/spec/auto-world.ts';
import { readSpecFile, readSpecFlags } from '../../../core/spec/file/read-spec.ts';
import { type ResolvedSpec, resolveSpec } from '../../../core/spec/resolve.ts';
import { supplySecrets } from '../../../core/spec/secret-parameters.ts';
import type { Setting } from '../../../core/spec/settings/setting.ts';
import { ALL_SETTINGS, flagName, SETTINGS } from '../../../core/spec/settings/settings.ts';
import { own } from '../../../core/world/own.ts';
import { worldsOf } from '../../../core/world/system.ts';
import { registryWith } from '../../../run/user-files/registry-with.ts';
import { whyNoVirtualTime } from '../../../worlds/traced/support.ts';
import { flagValue, type TestFlags } from '../../flags/test-flags.ts';
import { freshSeed } from './seeds.ts';

/** The nemesis that crash points imply in a spec test. The system model must permit it. */
const POWER_LOSS = [{ name: 'disk', parameters: { kinds: 'lose-unsynced' } }];

/** Resolves the test that a command line describes. Throws a `UsageError` that lists every problem in it. */
export async function readTest(system: string | undefined, flags: TestFlags): Promise<ResolvedSpec> {
  const hasCrashPoints = flags.crashPoints !== undefined;
  const conflicting = (['explore', 'mutate', 'verifyDeterminism', 'nemesis'] as const).find(
    (name) => flags[name],
  );
  if (hasCrashPoints && conflicting !== undefined)
    throw new UsageError(`--crash-points cannot be combined with --${conflicting.replace('D', '-d')}`);
  const otherMode = hasCrashPoints ? 'crashPoints' : conflicting;
  if (flags.interleave !== undefined && otherMode !== undefined)
    throw new UsageError(
      `--interleave cannot be combined with --${otherMode.replace(/[A-Z]/, (c) => `-${c.toLowerCase()}`)}`,
    );
  if (flags.budget !== undefined && (flags.mutate || flags.verifyDeterminism))
    throw new UsageError('--budget cannot be combined with --mutate or --verify-determinism');
  rejectModesWithoutReports(flags);
  const fromFlags = readSpecFlags(settingsOf(system, flags), flagOf);
  const file = flags.spec === undefined ? undefined : readSpecFile(flags.spec);
  const input = {
    ...file?.data,
    ...fromFlags,
    model: { ...file?.data.model, ...fromFlags.model },
    ...mergeAccept(file?.data.accept, fromFlags.accept),
  };
  const linux = { ...file?.data.linux, ...fromFlags.linux };
  const registry = await registryWith({ ...input, test: flags.test });
  if (input.system === undefined)
    throw new UsageError(`name a system to test: ${Object.keys(registry.systems).join(', ')}`);
  const namedSystem = own(registry.systems, input.system);
  const needsVirtualTime = flags.explore || flags.mutate || flags.verifyDeterminism || hasCrashPoints;
  const isWorldOpen = namedSystem !== undefined && chosenWorld(input.world) === undefined;
  const needsRealTime =
    isWorldOpen && worldsOf(namedSystem).includes('stdio') && (await whyNoVirtualTime()) !== undefined;
  const resolved = resolveSpec(
    {
      ...input,
      ...(needsRealTime && { world: 'stdio' }),
      ...(isWorldOpen && needsVirtualTime && { world: autoWorld(namedSystem, input, true) }),
      ...(hasCrashPoints && namedSystem !== undefined && { nemeses: POWER_LOSS }),
      ...(Object.keys(linux).length === 0 ? {} : { linux }),
      system: input.system,
      seed: input.seed ?? freshSeed(),
    },
    registry,
    // Errors in flags need no file location, because their messages name the flag.
    (path) => (String(path[0]) in fromFlags ? undefined : file?.locate(path)),
  );
  supplySecrets([resolved.spec]);
  return resolved;
}

/** A mode that has no findings would pass without writing its reports, and `--bail` would stop at a known finding. */
function rejectModesWithoutReports(flags: TestFlags): void {
  const given = (names: readonly (keyof TestFlags)[]) =>
    names.find((name) => flags[name])?.replace(/[A-Z]/, (letter) => `-${letter.toLowerCase()}`);
  const known = given(['known', 'updateKnown']);
  const report = known ?? given(['junit', 'sarif']);
  const mode = given(['mutate', 'verifyDeterminism', 'dryRun']) ?? (known && given(['bail']));
  if (report !== undefined && mode !== undefined)
    throw new UsageError(`--${report} cannot be combined with --${mode}`);
}

/** Converts the flags to settings, in the shape of a spec file. */
function settingsOf(system: string | undefined, flags: TestFlags): Record<string, unknown> {
  const fromFlags: Record<string, unknown> = system === undefined ? {} : { system };
  for (const [path, { flag, read = (raw: unknown) => raw }] of ALL_SETTINGS) {
    const raw = flagValue(flag, flags);
    if (raw === undefined) continue;
    const [name = '', subName] = path.split('.');
    const value = read(raw as never);
    fromFlags[name] = subName === undefined ? value : { ...(fromFlags[name] as object), [subName]: value };
  }
  return fromFlags;
}

/** Returns the flag for a setting, for use in error messages. */
function flagOf(path: readonly PropertyKey[]): string {
  const [first, second] = path.map(String);
  const setting = own<Setting>(SETTINGS, `${first}.${second}`) ?? own<Setting>(SETTINGS, first!);
  return setting?.flag === undefined ? `--${first}` : flagName(setting.flag);
}
