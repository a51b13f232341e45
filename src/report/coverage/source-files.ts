// Relates the files of a coverage report to the sources on this machine.
import { isAbsolute, relative, sep } from 'node:path';
import type { CoverageReport } from '../../core/code-coverage/report.ts';
import { Sources } from '../../core/code-coverage/sources.ts';
import type { CodeFile } from './code.ts';

/** `project` is by default the project of the working directory. */
export function sourcesOf({ programs }: CoverageReport, project?: string): Sources {
  return new Sources(
    project,
    programs.flatMap(({ functions }) => functions.map(({ file }) => file)),
  );
}

/** The path from the project's root, or else the absolute path on this machine, or else the path that the compiler recorded. */
export function pathOf(recorded: string, sources: Sources): string {
  const path = sources.locate(recorded);
  if (path === undefined) return recorded;
  const parts = relative(sources.project, path).split(sep);
  return parts[0] === '..' || isAbsolute(parts.join(sep)) ? path : parts.join('/');
}

/** The source of a file. Undefined if it is absent, or too short to be the version that was compiled. */
export function sourceOf({ path, lines }: CodeFile, sources: Sources): readonly string[] | undefined {
  const source = sources.linesOf(path);
  return source && lines.keys().every((line) => line <= source.length) ? source : undefined;
}
