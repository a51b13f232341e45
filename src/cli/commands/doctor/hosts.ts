import { UsageError } from '../../../core/errors/usage-error.ts';
import { requirementsOf } from '../../../core/spec/requirements.ts';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { EXIT } from '../../../findings/exit-codes.ts';
import { table } from '../../../report/layout.ts';
import { installOn } from '../../../worlds/remote/machine-install.ts';
import { findPrograms } from '../../../worlds/remote/machine-programs.ts';
import { CAPABILITIES, type Capability, TOOLS } from '../../../worlds/remote/probe.ts';
import { remoteAt } from '../../../worlds/remote/reach/addresses.ts';
import type { Remote } from '../../../worlds/remote/reach/remote.ts';
import { RemoteHost } from '../../../worlds/remote/remote-host.ts';
import { newRemoteRun } from '../../../worlds/remote/remote-run.ts';
import { debianPackages, describePackage } from '../../../worlds/servers/packages.ts';
import type { DoctorFlags } from '../../flags/flags.ts';
import { jsonOutput } from '../../terminal/json-output.ts';
import type { Terminal } from '../../terminal/terminal.ts';
import { namedSystems } from './named-systems.ts';

/** The faults that a remote host supports, and the programs installed on it. */
interface Examined {
  readonly host: string;
  /** For each fault mechanism, why it is unavailable, or null if it is available. */
  readonly faults: Readonly<Partial<Record<Capability, string | null>>>;
  readonly programs: readonly (Pick<ServerBinary, 'binary' | 'package' | 'source'> & {
    isMissing: boolean;
  })[];
}

/** `momus doctor --host`: reports each host's supported faults and installed programs. Returns 1 if a program is missing. */
export async function examineHosts(
  names: readonly string[],
  flags: DoctorFlags,
  terminal: Terminal,
): Promise<number> {
  const required = await requiredBy(names);
  const remotes = (flags.host ?? []).map(remoteAt);
  const nonSshRemote = remotes.find(({ whyNoMachine }) => whyNoMachine !== undefined);
  if (nonSshRemote !== undefined && (flags.install || names.length > 0))
    throw new UsageError(`doctor: servers can only be installed over ssh, not on ${nonSshRemote.url}`);
  const hosts: Examined[] = [];
  for (const remote of remotes) {
    if (flags.install) await withHost(remote, flags, (host) => installMissing(host, required, terminal));
    hosts.push(await withHost(remote, flags, (host) => examine(host, required)));
  }
  const ok = hosts.every(({ programs }) => programs.every(({ isMissing }) => !isMissing));
  if (flags.json) terminal.out(jsonOutput({ ok, hosts }));
  else terminal.out(hosts.map((host) => describe(host, terminal)).join('\n\n'));
  const missing = hosts.flatMap(({ programs }) => programs.filter(({ isMissing }) => isMissing));
  if (debianPackages(missing).length > 0 && !flags.json)
    terminal.out('\n  --install installs what is missing');
  return ok ? EXIT.valid : EXIT.invalid;
}

async function requiredBy(names: readonly string[]): Promise<ServerBinary[]> {
  const binaries = (await namedSystems(names, 'running')).flatMap(
    (system) => requirementsOf(system).binaries,
  );
  return [...new Map(binaries.map((program) => [program.binary, program])).values()];
}

async function withHost<T>(
  remote: Remote,
  { production = false }: DoctorFlags,
  use: (host: RemoteHost) => Promise<T>,
): Promise<T> {
  const run = newRemoteRun();
  const host = await RemoteHost.open('doctor', remote, {
    ...run,
    mayBeProduction: production || run.mayBeProduction,
  });
  return use(host).finally(() => host.session.close());
}

async function installMissing(
  host: RemoteHost,
  required: readonly ServerBinary[],
  { err }: Terminal,
): Promise<void> {
  const { missing } = await findPrograms(host.session, [...required, ...Object.values(TOOLS)]);
  const packages = debianPackages(missing);
  if (packages.length === 0) return;
  err(`${host.remote.url}: installing ${packages.join(', ')}`);
  const disabled = await installOn(host, packages);
  if (disabled.length > 0) err(`${host.remote.url}: neither started nor enabled: ${disabled.join(', ')}`);
}

async function examine(
  { remote, session, traits }: RemoteHost,
  required: readonly ServerBinary[],
): Promise<Examined> {
  const { missing } = await findPrograms(session, required);
  const relevant = (Object.keys(CAPABILITIES) as Capability[]).filter(
    (capability) =>
      (capability !== 'service' && capability !== 'kill') || typeof remote.service.kill === 'string',
  );
  return {
    host: remote.url,
    faults: Object.fromEntries(relevant.map((capability) => [capability, traits.lacks[capability] ?? null])),
    programs: required.map((program) => ({
      binary: program.binary,
      package: program.package,
      ...(program.source !== undefined && { source: program.source }),
      isMissing: missing.includes(program),
    })),
  };
}

function describe({ host, faults, programs }: Examined, { paint }: Terminal): string {
  const okMark = paint.green('✓');
  const rows = [
    ...Object.entries(faults).map(([capability, reason]) => [
      reason === null ? okMark : paint.dim('–'),
      CAPABILITIES[capability as Capability],
      reason ?? '',
    ]),
    ...programs.map((program) =>
      program.isMissing
        ? [paint.red('✗'), program.binary, `missing: ${describePackage(program)}`]
        : [okMark, program.binary, ''],
    ),
  ];
  return `${paint.bold(host)}\n${table(rows, '  ')}`;
}
