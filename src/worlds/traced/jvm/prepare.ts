import { readFileSync } from 'node:fs';
import { outside } from '../../../core/determinism/thread-state.ts';
import { needsFeatureSwitches } from '../../../core/runtime/cpu-model.ts';
import { tryStat } from '../disk/real-files.ts';
import type { MachineFiles } from '../kernel/files/machine-files.ts';
import { unlessDamaged } from '../symbols/code-file.ts';
import { archivesIn } from './class-archives.ts';
import { fileContains } from './file-search.ts';
import { flagsFor } from './flags.ts';
import { isLauncher, librariesOf, optionsOf } from './launcher.ts';

/** A program that is about to be executed. Its paths are virtual. */
export interface Execution {
  /** The executable, without symlinks. */
  readonly path: string;
  /** The arguments after `argv[0]`. */
  readonly args: readonly string[];
  /** The environment, as `NAME=value`. */
  readonly variables: readonly string[];
  readonly directory: string;
}

/** Registers the class archives of a JVM, and returns the flags to put before its arguments. Any other program gets no flags. */
export function prepareJvm(files: MachineFiles, { path, args, variables, directory }: Execution): string[] {
  if (!isLauncher(path)) return [];
  const find = (name: string) =>
    files.find(name.startsWith('/') ? name : `${directory}/${name}`, { last: true });
  const read = (name: string) => {
    const { real } = find(name);
    // Reading a pipe would take its content from the JVM.
    return tryStat(real)?.isFile() ? unlessDamaged('', () => readFileSync(real, 'utf8')) : '';
  };
  return outside(() => {
    const options = optionsOf(args, variables, read);
    for (const archive of archivesIn(options).map(find))
      if (files.isHostFile(archive.path)) files.host.classArchives.add(archive.real);
    // Not every JDK has a file with its version, but HotSpot's library contains the name of each flag.
    const libraries = librariesOf(path).map((library) => find(library).real);
    const knows = (name: string) =>
      libraries.some((library) => fileContains(library, Buffer.from(`${name}\0`)));
    return flagsFor(options.join(' '), knows, needsFeatureSwitches());
  });
}
