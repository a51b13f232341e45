import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { chosenWorld } from '../../core/spec/auto-world.ts';
import { requirementsOf } from '../../core/spec/requirements.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { type System, worldsOf } from '../../core/world/system.ts';
import { AUTO } from '../../core/world/world.ts';
import { isUserError } from '../../run/perform/describe-error.ts';
import { registry } from '../../run/registry.ts';
import { hasFunctionTests } from '../../run/user-files/declared-tests.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { SERVERS } from '../../worlds/hosts/installed-programs/servers.ts';
import { debianPackages } from '../../worlds/servers/packages.ts';
import type { ContainerFeatures } from '../container/privileges.ts';
import {
  COMMON_PROGRAMS,
  type PackageTable,
  programsIn,
  type RealProgram,
  realProgram,
} from '../container/programs.ts';
import type { AtFlags, ConfirmFlags, MaelstromFlags } from '../flags/flags.ts';
import { type NamedTest, namedTests, resolvedTests, worldsIn } from './tests-of.ts';

/** The requirements of a command that only Linux can meet. */
export interface Needs extends ContainerFeatures {
  /** The worlds and real programs that need Linux, for messages: `the virtual world`, `postgres`. */
  readonly reasons: readonly string[];
  /** Whether everything in `reasons` has an emulator that the command may fall back to. */
  readonly hasEmulators: boolean;
  /** Whether the command injects faults into remote hosts, which the container cannot reach. */
  readonly usesHosts: boolean;
  /** Whether even the simulator needs the container, because it cannot run unmodified programs on Windows. */
  readonly simulatesNode: boolean;
  readonly packages: readonly string[];
  /** The directories of the user files under test. */
  readonly folders: readonly string[];
}

const NO_NEEDS: Needs = {
  traces: false,
  runsLinuxWorld: false,
  hasEmulators: true,
  usesHosts: false,
  simulatesNode: false,
  reasons: [],
  packages: [],
  folders: [],
};

const ON_WINDOWS: Partial<Needs> = { simulatesNode: true };

/** Returns the requirements of a command and its tests. Unreadable tests are ignored here; the command itself reports them. */
export async function needsOf(command: Command, platform: NodeJS.Platform): Promise<Needs> {
  try {
    return combine([commandNeeds(command), ...(await allTestNeeds(command, platform))]);
  } catch (error) {
    if (!isUserError(error)) throw error;
    return combine([worldNeeds(command.opts().world)]);
  }
}

/** Returns the requirements of the command itself, regardless of its tests. */
function commandNeeds(command: Command): Partial<Needs> {
  if (command.parent?.name() === 'maelstrom') {
    const { world, bin } = command.opts<MaelstromFlags>();
    return {
      ...worldNeeds(chosenWorld(world) ?? 'stdio'),
      packages: packagesOf([realProgram(bin, '.', knownPrograms())]),
    };
  }
  if (command.name() === 'confirm' && command.opts<ConfirmFlags>().script === undefined)
    return worldNeeds('linux');
  // `momus at` may start any program, even in a fully simulated run.
  return { traces: command.name() === 'at' && command.opts<AtFlags>().eval === undefined };
}

async function allTestNeeds(command: Command, platform: NodeJS.Platform): Promise<Partial<Needs>[]> {
  if (platform !== 'win32') return (await resolvedTests(command)).flatMap(testNeeds);
  // Simulated processes support only Linux paths, so on Windows a file of function tests cannot even be loaded.
  const functions = (await namedTests(command)).filter(
    ({ system }) => system !== undefined && hasFunctionTests(system),
  );
  if (functions.length > 0) return [ON_WINDOWS, ...functions.flatMap(unloadedTestNeeds)];
  const tests = await resolvedTests(command);
  const simulatesNode = tests.some(
    (test) => test.kind === 'system' && test.servers && test.spec.world === 'sim',
  );
  return [simulatesNode ? ON_WINDOWS : {}, ...tests.flatMap(testNeeds)];
}

function testNeeds(resolved: ResolvedSpec): Partial<Needs>[] {
  const { world, traced, system } = resolved.spec;
  if (resolved.kind === 'function') return functionTestNeeds(resolved.file.file, world, traced);
  const packages = world === 'sim' ? [] : packagesFor(resolved.system);
  return [worldNeeds(world), { packages, folders: isPath(system) ? [dirname(resolve(system))] : [] }];
}

/**
 * Infers the requirements of function tests from the text of their file, without loading it. Every world that the text
 * mentions counts.
 */
function unloadedTestNeeds({ system, world, traced }: NamedTest): Partial<Needs>[] {
  const file = resolve(system!);
  if (world !== undefined && world !== AUTO) return functionTestNeeds(file, world, traced);
  return [
    ...functionTestNeeds(file, 'sim', traced ?? 'as needed'),
    ...worldsIn(readFileSync(file, 'utf8'))
      .filter((mentioned) => mentioned !== 'running')
      .map(worldNeeds),
  ];
}

function functionTestNeeds(file: string, world: string, traced: NamedTest['traced']): Partial<Needs>[] {
  const folder = dirname(file);
  const packageTable = knownPrograms();
  const programs = programsIn(file, packageTable);
  const packages = packagesOf(programs);
  const common = [worldNeeds(world), { folders: [folder] }];
  if (world !== 'sim') return [...common, { packages }];
  if (traced === 'as needed') {
    const reasons = programs.map(({ name }) => name);
    const hasEmulators = reasons.every(
      (name) => Object.hasOwn(SERVERS, name) && !SERVERS[name]!.lacksEmulator,
    );
    return [...common, { traces: true, packages, reasons, hasEmulators }];
  }
  // A stored run lists the programs that were traced, and replays only if they are traced again.
  const reasons = Array.isArray(traced) ? (traced as readonly string[]) : [];
  if (reasons.length === 0) return common;
  const tracedPackages = packagesOf(reasons.map((name) => realProgram(name, folder, packageTable)));
  return [
    ...common,
    { traces: true, packages: [...packages, ...tracedPackages], reasons, hasEmulators: false },
  ];
}

function worldNeeds(world: string | undefined): Partial<Needs> {
  // In a container, the default world of these nodes is virtual.
  if (world === 'stdio') return { traces: true };
  if (world !== 'virtual' && world !== 'linux') return { usesHosts: world === 'running' };
  return {
    traces: world === 'virtual',
    runsLinuxWorld: world === 'linux',
    reasons: [`the ${world} world`],
    hasEmulators: false,
  };
}

function combine(parts: readonly Partial<Needs>[]): Needs {
  const all = parts.map((part) => ({ ...NO_NEEDS, ...part }));
  const union = (field: 'reasons' | 'packages' | 'folders') => [
    ...new Set(all.flatMap((needs) => needs[field])),
  ];
  return {
    traces: all.some(({ traces }) => traces),
    runsLinuxWorld: all.some(({ runsLinuxWorld }) => runsLinuxWorld),
    simulatesNode: all.some(({ simulatesNode }) => simulatesNode),
    usesHosts: all.some(({ usesHosts }) => usesHosts),
    hasEmulators: all.every(({ hasEmulators }) => hasEmulators),
    reasons: union('reasons'),
    packages: union('packages'),
    folders: union('folders'),
  };
}

/** Lists the Debian packages of a system's servers. */
export function packagesFor(system: System): string[] {
  return debianPackages(requirementsOf(system).binaries);
}

function packagesOf(programs: readonly (RealProgram | undefined)[]): string[] {
  return programs.flatMap((program) => program?.package ?? []);
}

let cachedPrograms: PackageTable | undefined;

/** Returns the programs with a known Debian package, including the servers of the built-in systems. */
function knownPrograms(): PackageTable {
  cachedPrograms ??= Object.fromEntries([
    ...Object.values(registry.systems)
      .filter((system) => worldsOf(system).includes('linux'))
      .flatMap((system) => requirementsOf(system).binaries)
      .filter(({ binary, source }) => source === undefined && !/^(node|\/.*)$/.test(binary))
      .map((program) => [program.binary, program.package]),
    ...Object.entries(COMMON_PROGRAMS),
    ...Object.entries(SERVERS)
      .filter(([, { program }]) => program.source === undefined)
      .map(([name, { program }]) => [name, program.package]),
  ]);
  return cachedPrograms!;
}
