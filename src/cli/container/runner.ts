import { existsSync } from 'node:fs';
import { type Engine, runClient } from '../../worlds/compose/images/engines/engine.ts';
import { findEngine } from '../../worlds/compose/images/engines/find-engine.ts';
import type { Computer } from './computer.ts';
import { pathsOf } from './paths.ts';

/** An engine that can run Linux containers, with the properties that affect how they are started. */
export interface Runner {
  readonly engine: Engine;
  /** The display name: `docker 27.4.0 (OrbStack)`. */
  readonly name: string;
  /** The CPU architecture, in Node's terms: `x64`, `arm64`. */
  readonly arch: string;
  /** Whether the engine runs as an ordinary user, who is root inside its containers. */
  readonly isRootless: boolean;
}

/** The relevant fields of the engine's `info` output. Podman uses `host`; Docker and nerdctl use the other fields. */
interface Info {
  readonly Architecture?: string;
  readonly OSType?: string;
  readonly OperatingSystem?: string;
  readonly Name?: string;
  readonly SecurityOptions?: readonly string[] | null;
  readonly host?: { readonly arch?: string; readonly security?: { readonly rootless?: boolean } };
}

/** Finds a running engine. If there is none, returns the reason and advice. OrbStack and Colima use Docker's client. */
export async function findRunner(computer: Computer): Promise<Runner | string> {
  const engine = await findEngine();
  if (typeof engine === 'string') return `${engine.replace(/[.?]$/, '')}; ${adviceFor(computer)}`;
  const { client, version } = engine;
  if (engine.build === null) return `${client} cannot build images by itself; ${adviceFor(computer)}`;
  let info: Info;
  try {
    info = JSON.parse(await runClient(client, ['info', '--format', '{{json .}}']));
  } catch (error) {
    return `${client} info failed: ${(error as Error).message}`;
  }
  if (info.OSType === 'windows')
    return 'Docker runs Windows containers; choose "Switch to Linux containers" in the menu of Docker Desktop';
  const [product] = /Docker Desktop|OrbStack|colima/.exec(`${info.OperatingSystem} ${info.Name}`) ?? [];
  const arch = info.host?.arch ?? info.Architecture ?? '';
  return {
    engine,
    name: `${client} ${version}${product === undefined ? '' : ` (${product})`}`,
    arch: arch.replace(/^(x86_64|amd64)$/, 'x64').replace('aarch64', 'arm64'),
    isRootless: info.host?.security?.rootless ?? info.SecurityOptions?.includes('name=rootless') ?? false,
  };
}

/** Maps the programs that provide an engine's virtual machine to the command that starts it. */
const START_COMMANDS = { orb: 'orb start', colima: 'colima start', podman: 'podman machine start' } as const;

/** Returns advice on how to start an installed engine, or else on how to install an engine. */
export function adviceFor(
  { platform, env }: Computer,
  exists: (path: string) => boolean = existsSync,
): string {
  if (platform === 'linux')
    return 'start Docker or Podman, or install one: apt-get install podman, or docker.io';
  const { join, delimiter } = pathsOf(platform);
  const isWindows = platform === 'win32';
  const folders = (env.PATH ?? '').split(delimiter);
  const desktop = isWindows
    ? join(env.ProgramFiles ?? 'C:\\Program Files', 'Docker', 'Docker')
    : '/Applications/Docker.app';
  const startCommands = [
    ...(exists(desktop) ? ['open Docker Desktop'] : []),
    ...Object.entries(START_COMMANDS)
      .filter(([name]) => folders.some((folder) => exists(join(folder, isWindows ? `${name}.exe` : name))))
      .map(([, start]) => start),
  ];
  if (startCommands.length > 0) return `start the engine: ${startCommands.join(', or ')}`;
  return isWindows
    ? 'install Docker Desktop or Podman, or run Momus in WSL 2'
    : 'install Docker Desktop, OrbStack or Podman, or Colima: brew install colima docker && colima start';
}
