import { spawnSync } from 'node:child_process';
import { cpus, release } from 'node:os';
import { stretched } from '../life/patience.ts';
import { versionCommand, versionIn } from '../linux/programs/version.ts';
import type { ServerBinary } from '../world/process-deployment.ts';

/** How long a program may take to print its version, ms. */
const VERSION_WITHIN = 10_000;

const known = new Map<ServerBinary['binary'], string>();

/** Everything on which a run of real programs depends besides its spec, each by its name: the kernel, the processor, and the versions of the servers. */
export function platformOf(programs: readonly ServerBinary[]): Record<string, string> {
  const versions = programs.flatMap((program) => {
    const version = versionOf(program);
    return version === '' ? [] : [[program.binary.replace(/^.*\//, ''), version] as const];
  });
  // Those of arm64 often have no name.
  const processor = [...(process.arch === 'arm64' ? ['arm64'] : []), cpus()[0]?.model ?? 'unknown'].join(' ');
  return { kernel: release(), processor, ...Object.fromEntries(versions) };
}

/** The version of a program of this machine; empty where it prints none. */
export function versionOf(program: ServerBinary): string {
  const version = known.get(program.binary) ?? printedVersion(program);
  known.set(program.binary, version);
  return version;
}

function printedVersion(binary: ServerBinary): string {
  const [program, ...args] = versionCommand(binary) ?? [];
  if (program === undefined) return '';
  const { stdout, stderr } = spawnSync(program, args, {
    stdio: ['ignore', 'pipe', 'pipe'],
    encoding: 'utf8',
    timeout: stretched(VERSION_WITHIN),
  });
  return versionIn(`${stdout}\n${stderr}`) ?? '';
}
