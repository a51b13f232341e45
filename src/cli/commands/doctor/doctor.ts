import { requirementsOf } from '../../../core/spec/requirements.ts';
import type { NpmPackage, ServerBinary } from '../../../core/world/process-deployment.ts';
import type { NodeGroup, Topology } from '../../../core/world/topology.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { table } from '../../../report/layout.ts';
import { isPath } from '../../../run/user-files/user-module.ts';
import { imageSupport } from '../../../worlds/compose/images/support.ts';
import { SERVERS } from '../../../worlds/hosts/installed-programs/servers.ts';
import { deadRuns, describeLeftovers } from '../../../worlds/local/dead-runs.ts';
import { install } from '../../../worlds/local/debian/install.ts';
import {
  examineBinary,
  examineMachine,
  type Finding,
  type FoundBinary,
  finding,
} from '../../../worlds/local/doctor.ts';
import { installFromMaven, MAVEN } from '../../../worlds/local/java/maven.ts';
import { installBeside } from '../../../worlds/local/npm-install.ts';
import {
  examinePackage,
  type FoundPackage,
  isTooOld,
  npmInstall,
} from '../../../worlds/local/npm-packages.ts';
import { findProgram } from '../../../worlds/local/programs/search-path.ts';
import { condaCommand, debianPackages, describePackage } from '../../../worlds/servers/packages.ts';
import { whyNoVirtualTime } from '../../../worlds/traced/support.ts';
import type { DoctorFlags } from '../../flags/flags.ts';
import { interruptible } from '../../terminal/interrupt.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import { becomeRoot } from '../../terminal/need-root.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { builtInSystems, namedSystems } from './named-systems.ts';
import { topologyIn, type Undeclared, undeclaredIn } from './undeclared.ts';

/** A system with the status of its required programs and npm packages. */
interface Server {
  readonly system: string;
  readonly binaries: readonly FoundBinary[];
  readonly npm: readonly FoundPackage[];
}

/** A user's server module. */
interface Module {
  readonly module: string;
  readonly topology: Topology | undefined;
  readonly undeclared: readonly Undeclared[];
}

/** `momus doctor`: reports what this machine supports. Returns 0 if it supports everything requested, else 1. */
export async function doctor(
  names: readonly string[],
  flags: DoctorFlags,
  terminal: Terminal,
): Promise<number> {
  const systems = await requirementsFor(names);
  // Check an unprivileged user's capabilities in the same environment that tests would run in.
  if (!flags.install) becomeRoot();
  const examine = async () => {
    const servers = systems.map(async ({ name, binaries, npm, user }): Promise<Server> => {
      return {
        system: name,
        binaries: await Promise.all(binaries.map((binary) => examineBinary(binary, user))),
        npm: npm.map(examinePackage),
      };
    });
    return (await Promise.all(servers)).filter(({ binaries, npm }) => binaries.length + npm.length > 0);
  };
  let servers = await examine();
  if (flags.install) {
    const stopping = new AbortController();
    const stop = async () => stopping.abort();
    const installing = () => installAll(servers, stopping.signal, terminal);
    const { interrupted } = await interruptible(stop, terminal, installing);
    if (interrupted) return EXIT.interrupted;
    servers = await examine();
  }
  const virtual = await whyNoVirtualTime();
  const machine = [
    ...(await examineMachine()),
    finding('virtual time', virtual, 'programs can be traced'),
    ...(await imageSupport()),
  ];
  const deadLeases = await deadRuns();
  const absent = absentFromNpm(servers);
  const conda = condaCommand(missingPrograms(servers));
  const ok =
    machine.every(({ ok: isOk, isOptional }) => isOk || isOptional === true) &&
    missingPackages(servers).length + absentFromMaven(servers).length === 0 &&
    // `--install` cannot provide these programs, so they count as missing only if the user named their system.
    (conda === null || names.length === 0) &&
    servers.every(({ binaries }) => binaries.every(({ trouble }) => trouble === null)) &&
    absent.length === 0 &&
    !servers.some(({ npm }) => npm.some(isTooOld));
  const modules = await examineModules(names);
  if (flags.json) {
    terminal.out(jsonOutput({ ok, machine, servers, modules, dead: deadLeases }));
    return ok ? EXIT.valid : EXIT.invalid;
  }
  const { paint } = terminal;
  const mark = (isOk: boolean) => (isOk ? paint.green('✓') : paint.red('✗'));
  terminal.out(paint.bold('This machine'));
  terminal.out(
    table(
      machine.map(({ what, ok: isOk, isOptional, detail }: Finding) => [
        !isOk && isOptional ? paint.dim('–') : mark(isOk),
        what,
        detail,
      ]),
      '  ',
    ),
  );
  const rows = servers.flatMap((server) => serverRows(server, mark));
  if (rows.length > 0) terminal.out(`\n${paint.bold('Servers')}\n${table(rows, '  ')}`);
  const packagesToInstall = [
    ...missingPackages(servers),
    ...absentFromMaven(servers).map(({ binary }) => binary),
  ];
  if (packagesToInstall.length > 0)
    terminal.out(
      `\n  ${terminal.momus} doctor --install${names.map((name) => ` ${name}`).join('')} installs ${packagesToInstall.join(', ')}`,
    );
  if (conda !== null)
    terminal.out(`\n  ${conda} installs what Debian does not package; then add DIR/bin to the PATH`);
  if (absent.length > 0)
    terminal.out(`\n  ${npmInstall(absent)} installs ${absent.map(({ name }) => name).join(', ')}`);
  for (const module of modules) printModule(module, terminal);
  if (deadLeases.length > 0) {
    terminal.out(`\n${paint.bold('Left behind by runs whose controller was killed')}`);
    for (const lease of deadLeases)
      terminal.out(`  run ${lease.id}: ${describeLeftovers(lease).join(', ') || 'its lease file'}`);
    terminal.out(`  ${terminal.momus} doctor --clean removes it`);
  }
  return ok ? EXIT.valid : EXIT.invalid;
}

async function examineModules(names: readonly string[]): Promise<Module[]> {
  const modules: Module[] = [];
  for (const module of new Set(names.filter(isPath))) {
    const undeclared = await undeclaredIn(module);
    if (undeclared !== undefined) modules.push({ module, undeclared, topology: await topologyIn(module) });
  }
  return modules;
}

function groupRow(group: NodeGroup): string[] {
  const traits = {
    clients: group.hasClients,
    stores: group.storesData,
    leader: group.mayHaveLeader,
    members: group.mayChangeMembers,
    dependency: group.isDependency,
  };
  const declared = Object.entries(traits).flatMap(([name, isSet]) => (isSet ? name : []));
  return [group.name, group.nodes.join(' '), String(group.tolerates), declared.join(', ')];
}

function printModule({ module, undeclared, topology }: Module, { out, paint }: Terminal): void {
  if (topology !== undefined) {
    out(`\n${paint.bold(`The topology of ${module}, in start order`)}`);
    out(
      table(
        [
          ['group', 'nodes', 'tolerates', 'declares'].map((title) => paint.dim(title)),
          ...topology.map(groupRow),
        ],
        '  ',
      ),
    );
  }
  out(`\n${paint.bold(`The campaign of ${module}`)}`);
  if (undeclared.length === 0) {
    out('  The module declares everything that the campaign can use.');
    return;
  }
  const rows = undeclared.map(({ declare, tests }) => [declare, tests]);
  out(table([['if you declare', 'it also tests'].map((title) => paint.dim(title)), ...rows], '  '));
  out('\n  Declare only what the server supports. See docs/test-a-cluster.md and docs/add-a-server.md.');
}

/** The requirements of the named systems, or of all. A name may also be that of a database which only `host.start` runs. */
async function requirementsFor(names: readonly string[]) {
  const builtIn = builtInSystems('linux');
  const databases = Object.entries(SERVERS).flatMap(([name, { program, user, lacksEmulator }]) =>
    lacksEmulator && names.includes(name) && !builtIn.some((system) => system.name === name)
      ? [{ name, binaries: [program], npm: [], user }]
      : [],
  );
  const others = names.filter((name) => !databases.some((database) => database.name === name));
  const systems = names.length === 0 ? builtIn : await namedSystems(others, 'linux');
  return [...systems.map((system) => ({ ...requirementsOf(system), name: system.name })), ...databases];
}

/** Installs missing programs with apt-get and Maven, and missing npm packages next to Momus. */
async function installAll(servers: readonly Server[], signal: AbortSignal, { err }: Terminal): Promise<void> {
  const [missing, absent] = [missingPackages(servers), absentFromNpm(servers)];
  if (missing.length > 0) {
    const disabled = await install(missing, signal);
    if (disabled.length > 0)
      err(
        `installed, but neither started nor enabled: ${disabled.join(', ')} (systemctl enable --now NAME does both)`,
      );
  }
  for (const program of absentFromMaven(servers))
    if (!signal.aborted) await installFromMaven(program, signal);
  if (absent.length === 0 || signal.aborted) return;
  await installBeside(absent).catch((error: unknown) => {
    // Ctrl-C also interrupts npm, so ignore its failure then.
    if (!signal.aborted) throw error;
  });
}

function serverRows({ system, binaries, npm }: Server, mark: (isOk: boolean) => string): string[][] {
  const rows = [
    ...binaries.map(({ binary, path, version, trouble }) => [
      mark(path !== null && trouble === null),
      binary.binary.split('/').at(-1)!,
      path === null ? 'missing' : (version ?? ''),
      trouble ?? path ?? describePackage(binary),
    ]),
    ...npm.map((found) => {
      const { name, version: testedVersion, oldest } = found.package;
      const isOld = isTooOld(found);
      return [
        mark(found.version !== null && !isOld),
        name,
        found.version ?? 'missing',
        isOld
          ? `needs ${oldest} or newer: ${npmInstall([found.package])}`
          : `npm package ${name}@${testedVersion}`,
      ];
    }),
  ];
  return rows.map(([sign, ...rest], i) => [sign!, i === 0 ? system : '', ...rest]);
}

/** Lists the missing npm packages, without duplicates. */
function absentFromNpm(servers: readonly Server[]): NpmPackage[] {
  const absent = servers.flatMap(({ npm }) => npm).filter(({ version }) => version === null);
  return [...new Map(absent.map((found) => [found.package.name, found.package])).values()];
}

function absentFromMaven(servers: readonly Server[]): ServerBinary[] {
  return missingPrograms(servers).filter(({ source }) => source === 'maven');
}

function missingPackages(servers: readonly Server[]): string[] {
  const needsMaven = absentFromMaven(servers).length > 0 && findProgram(MAVEN.binary) === null;
  return debianPackages([...missingPrograms(servers), ...(needsMaven ? [MAVEN] : [])]);
}

function missingPrograms(servers: readonly Server[]): ServerBinary[] {
  const missing = servers.flatMap(({ binaries }) => binaries).filter(({ path }) => path === null);
  return missing.map(({ binary }) => binary);
}
