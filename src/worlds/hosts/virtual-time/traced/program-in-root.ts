import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { posix } from 'node:path';
import { LINE_VARIABLES, MESSAGES_FILE_VARIABLE } from '../../../../core/world/program-lines.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { tryLstat } from '../../../traced/disk/real-files.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import type { MachineRoot } from '../../../traced/kernel/files/machine-root.ts';
import type { TracedProgram } from '../../../traced/traced-host.ts';
import type { ContainerContext } from '../launcher.ts';

/** The default PATH of a container. */
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const EXECUTABLE = 0o111;

/** The number of leading bytes of a program that are hashed to identify its version. They contain the ELF build ID. */
const HASHED_BYTES = 1 << 12;

/**
 * Finds a program in the image that is a host's root. Without `surroundings`, it runs as root with a default
 * environment. Returns an error message if there is no such program.
 */
export function programInRoot(
  { file, args, env }: Pick<ProgramToRun, 'file' | 'args' | 'env'>,
  files: MachineFiles,
  { folder, hostname }: MachineRoot,
  surroundings?: ContainerContext,
): TracedProgram | string {
  const { folder: cwd = '/', user } = surroundings ?? {};
  const baseEnv = surroundings?.env ?? { HOME: '/root', HOSTNAME: hostname };
  const fullEnv = { PATH, ...LINE_VARIABLES, [MESSAGES_FILE_VARIABLE]: '', ...baseEnv, ...env };
  const candidates = file.includes('/')
    ? [posix.resolve(cwd, file)]
    : fullEnv.PATH.split(':').map((path) => posix.join('/', path, file));
  const found = candidates.find((path) => {
    const stats = tryLstat(files.realTarget(path));
    return stats?.isFile() && (stats.mode & EXECUTABLE) !== 0;
  });
  if (found === undefined) {
    // This message enters the history, so it omits the path of a service's image, which differs between machines.
    const where = surroundings === undefined ? `${folder}, which is the root of the host` : 'its image';
    return file.includes('/')
      ? `there is no program ${candidates[0]} in ${where}`
      : `there is no program "${file}" in ${where}: it was looked for in ${fullEnv.PATH}`;
  }
  return { file: found, args, cwd, user, env: fullEnv, command: [found, ...args] };
}

/** Returns a program's path with a short hash, so that a replay can detect a different binary. */
export function programText({ file }: Pick<TracedProgram, 'file'>, files: MachineFiles): string {
  const real = files.realTarget(file);
  const descriptor = openSync(real, 'r');
  const bytes = Buffer.alloc(HASHED_BYTES);
  const length = readSync(descriptor, bytes, 0, HASHED_BYTES, 0);
  closeSync(descriptor);
  const hash = createHash('sha256')
    .update(`${tryLstat(real)?.size} `)
    .update(bytes.subarray(0, length));
  return `${file} ${hash.digest('hex').slice(0, 8)}`;
}
