import type { ServerBinary } from '../../core/world/process-deployment.ts';

type Packaged = Pick<ServerBinary, 'package' | 'source'>;

/** The Debian packages of these programs, each once. Programs that Debian does not package are left out. */
export function debianPackages(programs: readonly Packaged[]): string[] {
  return [...new Set(programs.filter(({ source }) => source === undefined).map((one) => one.package))];
}

/** The command that installs those of these programs that only conda-forge packages; null if there are none. */
export function condaCommand(programs: readonly Packaged[]): string | null {
  const names = new Set(programs.filter(({ source }) => source !== undefined).map((one) => one.package));
  return names.size === 0 ? null : `micromamba create -p DIR -c conda-forge ${[...names].join(' ')}`;
}

/** Names a program's package and its source: `Debian package etcd-server`. */
export function describePackage({ package: name, source }: Packaged): string {
  return `${source ?? 'Debian'} package ${name}`;
}
