import { spawnSync } from 'node:child_process';
import { hostPlatform } from '../../core/runtime/platform.ts';
import { scaledByLoad } from '../../core/watchdog/deadline.ts';
import type { ServerBinary } from '../../core/world/process-deployment.ts';
import { versionCommand, versionIn } from '../local/programs/version.ts';

/** How long a program may take to print its version, in ms. */
const VERSION_TIMEOUT = 10_000;

const versionCache = new Map<string, string>();

/** Returns the versions that a traced run depends on besides its spec, keyed by name: the kernel, the CPU and the servers. */
export function platformOf(programs: readonly ServerBinary[]): Record<string, string> {
  const versions = programs.flatMap((program) => {
    const version = versionOf(program);
    return version === '' ? [] : [[program.binary.replace(/^.*\//, ''), version] as const];
  });
  return { ...hostPlatform(), ...Object.fromEntries(versions) };
}

/** The version of an installed program, or an empty string if it prints none. */
export function versionOf(program: ServerBinary): string {
  const key = `${program.installedIn ?? ''}:${program.binary}`;
  const version = versionCache.get(key) ?? printedVersion(program);
  versionCache.set(key, version);
  return version;
}

function printedVersion(binary: ServerBinary): string {
  const [program, ...args] = versionCommand(binary) ?? [];
  if (program === undefined) return '';
  const { stdout, stderr } = spawnSync(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    timeout: scaledByLoad(VERSION_TIMEOUT),
  });
  return versionIn(`${stdout}\n${stderr}`) ?? '';
}
