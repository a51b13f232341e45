import { execFileSync } from 'node:child_process';
import { copyFileSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { MachineRoot } from '../../../src/worlds/traced/kernel/files/machine-root.ts';

const PROGRAMS = ['cat', 'chown', 'dash', 'ln', 'ls', 'mkdir', 'mv', 'readlink', 'rm', 'sleep'] as const;

/** Puts some programs of this machine in a folder, with their libraries, as an unpacked image has them. Gives that as the root of a machine. `more`: names of further programs. */
export function smallRoot(
  folder: string,
  own: Partial<MachineRoot> = {},
  more: readonly string[] = [],
): MachineRoot {
  const place = (path: string) => {
    const to = join(folder, path);
    mkdirSync(dirname(to), { recursive: true });
    return to;
  };
  const libraries = new Set<string>();
  for (const name of [...PROGRAMS, ...more]) {
    const program = `/usr/bin/${name}`;
    copyFileSync(program, place(program));
    const needed = execFileSync('ldd', [program], { encoding: 'utf8' });
    for (const [path] of needed.matchAll(/\/\S+/g)) libraries.add(path);
  }
  for (const path of libraries) copyFileSync(path, place(path));
  symlinkSync('usr/bin', join(folder, 'bin'));
  symlinkSync('dash', join(folder, 'usr/bin/sh'));
  writeFileSync(place('/etc/image'), 'small\n');
  return { folder, owners: null, mounts: [], readOnly: false, hostname: 'box', ...own };
}
