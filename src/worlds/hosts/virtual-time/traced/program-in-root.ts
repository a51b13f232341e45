import { createHash } from 'node:crypto';
import { closeSync, openSync, readSync } from 'node:fs';
import { posix } from 'node:path';
import { LINE_VARIABLES, MESSAGES_TO } from '../../../../core/world/program-lines.ts';
import type { ProgramToRun } from '../../../node/process/program.ts';
import { lookAt } from '../../../traced/disk/look-at.ts';
import type { MachineFiles } from '../../../traced/kernel/files/machine-files.ts';
import type { MachineRoot } from '../../../traced/kernel/files/machine-root.ts';
import type { TracedProgram } from '../../../traced/traced-host.ts';
import type { Surroundings } from '../launcher.ts';

/** Folders in which programs of an image are looked for, as in a container whose image says nothing else. */
const PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

const EXECUTABLE = 0o111;

/** Bytes at the beginning of a program that distinguish its version: they hold the number that it got when it was built. */
const DISTINCT = 1 << 12;

/** Finds a program in the image that a host has as its root; without `surroundings` it runs as root of an image that says nothing of its programs. A text says why there is none. */
export function programInRoot(
  { file, args, env }: Pick<ProgramToRun, 'file' | 'args' | 'env'>,
  files: MachineFiles,
  { folder, hostname }: MachineRoot,
  surroundings?: Surroundings,
): TracedProgram | string {
  const { folder: cwd = '/', user } = surroundings ?? {};
  const own = surroundings?.env ?? { HOME: '/root', HOSTNAME: hostname };
  const all = { PATH, ...LINE_VARIABLES, [MESSAGES_TO]: '', ...own, ...env };
  const places = file.includes('/')
    ? [posix.resolve(cwd, file)]
    : all.PATH.split(':').map((place) => posix.join('/', place, file));
  const found = places.find((place) => {
    const about = lookAt(files.realTarget(place));
    return about?.isFile() && (about.mode & EXECUTABLE) !== 0;
  });
  if (found === undefined) {
    // Where the image of a service lies differs between machines, and the history has this text.
    const where = surroundings === undefined ? `${folder}, which is the root of the host` : 'its image';
    return file.includes('/')
      ? `there is no program ${places[0]} in ${where}`
      : `there is no program "${file}" in ${where}: it was looked for in ${all.PATH}`;
  }
  return { file: found, args, cwd, user, env: all, command: [found, ...args] };
}

/** Names a program of an image, so that a replay can say when it is another one. */
export function programText({ file }: Pick<TracedProgram, 'file'>, files: MachineFiles): string {
  const real = files.realTarget(file);
  const opened = openSync(real, 'r');
  const bytes = Buffer.alloc(DISTINCT);
  const length = readSync(opened, bytes, 0, DISTINCT, 0);
  closeSync(opened);
  const hash = createHash('sha256')
    .update(`${lookAt(real)?.size} `)
    .update(bytes.subarray(0, length));
  return `${file} ${hash.digest('hex').slice(0, 8)}`;
}
