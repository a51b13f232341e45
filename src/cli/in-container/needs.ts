import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Command } from 'commander';
import { requirementsOf } from '../../core/spec/requirements.ts';
import type { ResolvedSpec } from '../../core/spec/resolve.ts';
import { type System, worldsOf } from '../../core/world/system.ts';
import { AUTO } from '../../core/world/world.ts';
import { isUsage } from '../../run/perform/describe-error.ts';
import { registry } from '../../run/registry.ts';
import { hasFunctionTests } from '../../run/user-files/declared-tests.ts';
import { isPath } from '../../run/user-files/user-module.ts';
import { SERVER_PROGRAMS } from '../../worlds/hosts/installed-programs/servers.ts';
import { debianPackages } from '../../worlds/servers/packages.ts';
import type { Abilities } from '../container/privileges.ts';
import {
  type PackageTable,
  programsIn,
  type RealProgram,
  realProgram,
  USUAL_PROGRAMS,
} from '../container/programs.ts';
import type { AtFlags, ConfirmFlags, MaelstromFlags } from '../flags/flags.ts';
import { type NamedTest, namedTests, resolvedTests, worldsIn } from './tests-of.ts';

/** The requirements of a command that only Linux meets. */
export interface Needs extends Abilities {
  /** The worlds and real programs that need Linux, for messages: `the virtual world`, `postgres`. */
  readonly reasons: readonly string[];
  /** Whether all of those have emulators that the command may fall back to. */
  readonly hasStandIns: boolean;
  /** Whether it injects faults into hosts that only this computer reaches. */
  readonly usesHosts: boolean;
  /** Whether even the simulator needs the container, because it cannot run unmodified programs on Windows. */
  readonly simulatesNode: boolean;
  readonly packages: readonly string[];
  /** The directories of the user files under test. */
  readonly folders: readonly string[];
}

const NONE: Needs = {
  traces: false,
  makesNodes: false,
  hasStandIns: true,
  usesHosts: false,
  simulatesNode: false,
  reasons: [],
  packages: [],
  folders: [],
};

const ON_WINDOWS: Partial<Needs> = { simulatesNode: true };

/** The requirements of a command and its tests. Unreadable tests are ignored here, and the command reports them. */
export async function needsOf(command: Command, platform: NodeJS.Platform): Promise<Needs> {
  try {
    return combine([ofCommand(command), ...(await ofTests(command, platform))]);
  } catch (error) {
    if (!isUsage(error)) throw error;
    return combine([ofWorld(command.opts().world)]);
  }
}

/** The requirements of the command itself, regardless of its tests. */
function ofCommand(command: Command): Partial<Needs> {
  if (command.parent?.name() === 'maelstrom') {
    const { world, bin } = command.opts<MaelstromFlags>();
    return { ...ofWorld(world), packages: packagesOf([realProgram(bin, '.', knownPrograms())]) };
  }
  if (command.name() === 'confirm' && command.opts<ConfirmFlags>().script === undefined)
    return ofWorld('linux');
  // `momus at` may start any program, even in a fully simulated run.
  return { traces: command.name() === 'at' && command.opts<AtFlags>().eval === undefined };
}

async function ofTests(command: Command, platform: NodeJS.Platform): Promise<Partial<Needs>[]> {
  if (platform !== 'win32') return (await resolvedTests(command)).flatMap(ofTest);
  // Simulated processes support only Linux paths, so on Windows a file of function tests cannot even be loaded.
  const functions = (await namedTests(command)).filter(
    ({ system }) => system !== undefined && hasFunctionTests(system),
  );
  if (functions.length > 0) return [ON_WINDOWS, ...functions.flatMap(ofUnloaded)];
  const tests = await resolvedTests(command);
  const simulatesNode = tests.some((one) => one.kind === 'system' && one.servers && one.spec.world === 'sim');
  return [simulatesNode ? ON_WINDOWS : {}, ...tests.flatMap(ofTest)];
}

function ofTest(resolved: ResolvedSpec): Partial<Needs>[] {
  const { world, traced, system } = resolved.spec;
  if (resolved.kind === 'function') return ofFunction(resolved.file.file, world, traced);
  const packages = world === 'sim' ? [] : packagesFor(resolved.system);
  return [ofWorld(world), { packages, folders: isPath(system) ? [dirname(resolve(system))] : [] }];
}

/** The requirements of function tests, inferred from the text of their file, for every world that it mentions. */
function ofUnloaded({ system, world, traced }: NamedTest): Partial<Needs>[] {
  const file = resolve(system!);
  if (world !== undefined && world !== AUTO) return ofFunction(file, world, traced);
  return [
    ...ofFunction(file, 'sim', traced ?? 'as needed'),
    ...worldsIn(readFileSync(file, 'utf8'))
      .filter((one) => one !== 'running')
      .map(ofWorld),
  ];
}

function ofFunction(file: string, world: string, traced: NamedTest['traced']): Partial<Needs>[] {
  const folder = dirname(file);
  const known = knownPrograms();
  const programs = programsIn(file, known);
  const packages = packagesOf(programs);
  const common = [ofWorld(world), { folders: [folder] }];
  if (world !== 'sim') return [...common, { packages }];
  if (traced === 'as needed') {
    const reasons = programs.map(({ name }) => name);
    const hasStandIns = reasons.every((name) => Object.hasOwn(SERVER_PROGRAMS, name));
    return [...common, { traces: true, packages, reasons, hasStandIns }];
  }
  // A stored run lists the programs that were traced, and replays only if they are traced again.
  const reasons = Array.isArray(traced) ? (traced as readonly string[]) : [];
  if (reasons.length === 0) return common;
  const more = packagesOf(reasons.map((name) => realProgram(name, folder, known)));
  return [...common, { traces: true, packages: [...packages, ...more], reasons, hasStandIns: false }];
}

function ofWorld(world: string | undefined): Partial<Needs> {
  if (world !== 'virtual' && world !== 'linux') return { usesHosts: world === 'running' };
  return {
    traces: world === 'virtual',
    makesNodes: world === 'linux',
    reasons: [`the ${world} world`],
    hasStandIns: false,
  };
}

function combine(parts: readonly Partial<Needs>[]): Needs {
  const all = parts.map((part) => ({ ...NONE, ...part }));
  const each = (field: 'reasons' | 'packages' | 'folders') => [...new Set(all.flatMap((one) => one[field]))];
  return {
    traces: all.some(({ traces }) => traces),
    makesNodes: all.some(({ makesNodes }) => makesNodes),
    simulatesNode: all.some(({ simulatesNode }) => simulatesNode),
    usesHosts: all.some(({ usesHosts }) => usesHosts),
    hasStandIns: all.every(({ hasStandIns }) => hasStandIns),
    reasons: each('reasons'),
    packages: each('packages'),
    folders: each('folders'),
  };
}

/** The Debian packages of a system's servers. */
export function packagesFor(system: System): string[] {
  return debianPackages(requirementsOf(system).binaries);
}

function packagesOf(programs: readonly (RealProgram | undefined)[]): string[] {
  return programs.flatMap((program) => program?.package ?? []);
}

let known: PackageTable | undefined;

/** The programs with a known Debian package, including those of the built-in systems. */
function knownPrograms(): PackageTable {
  known ??= Object.fromEntries([
    ...Object.values(registry.systems)
      .filter((system) => worldsOf(system).includes('linux'))
      .flatMap((system) => requirementsOf(system).binaries)
      .filter(({ binary, source }) => source === undefined && !/^(node|\/.*)$/.test(binary))
      .map((one) => [one.binary, one.package]),
    ...Object.entries(USUAL_PROGRAMS),
    ...Object.entries(SERVER_PROGRAMS).map(([name, one]) => [name, one.package]),
  ]);
  return known!;
}
