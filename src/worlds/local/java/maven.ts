import { chmodSync, mkdirSync, mkdtempSync, renameSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { UsageError } from '../../../core/errors/usage-error.ts';
import { userCache } from '../../../core/runtime/cache-directory.ts';
import { removeTree } from '../../../core/runtime/remove.ts';
import type { ServerBinary } from '../../../core/world/process-deployment.ts';
import { findProgram } from '../programs/search-path.ts';
import { artifactOf } from './jars.ts';

/** The program that fetches Maven packages. */
export const MAVEN: ServerBinary = { binary: 'mvn', package: 'maven' };

/** Where `momus doctor --install` keeps the jars of a package: a user's own directory, and root's, which all users share. */
export function mavenDirectoriesOf(program: ServerBinary): [own: string, shared: string] {
  const name = join('maven', artifactOf(program));
  return [userCache(name), join('/var/cache/momus', name)];
}

/** Fetches a package and its dependencies into `target`, from the repository in the user's Maven settings. Throws a `UsageError` on failure. */
export async function installFromMaven(
  program: ServerBinary,
  signal: AbortSignal,
  target = mavenDirectoriesOf(program)[process.getuid?.() === 0 ? 1 : 0],
): Promise<void> {
  // Every run imports this module, and only an installation needs execa.
  const { execa } = await import('execa');
  mkdirSync(dirname(target), { recursive: true });
  const project = mkdtempSync(`${target}-`);
  try {
    writeFileSync(join(project, 'pom.xml'), pomOf([program.package, ...(program.extraPackages ?? [])]));
    const goal = ['dependency:copy-dependencies', '-DincludeScope=runtime', '-DoutputDirectory=jars'];
    const { failed } = await execa(
      findProgram(MAVEN.binary) ?? MAVEN.binary,
      ['--batch-mode', '--quiet', ...goal],
      {
        cwd: project,
        stdio: ['ignore', 2, 2],
        cancelSignal: signal,
        reject: false,
      },
    );
    if (signal.aborted) return;
    if (failed)
      throw new UsageError(
        `doctor --install: Maven could not fetch ${program.package}, see above; check ~/.m2/settings.xml, or name an installation with --param version=DIRECTORY`,
      );
    chmodSync(join(project, 'jars'), 0o755);
    removeTree(target);
    renameSync(join(project, 'jars'), target);
  } finally {
    removeTree(project);
  }
}

function pomOf(packages: readonly string[]): string {
  const coordinates = (text: string): string => {
    const [group, artifact, version] = text.split(':');
    return `<groupId>${group}</groupId><artifactId>${artifact}</artifactId><version>${version}</version>`;
  };
  const dependencies = packages.map((text) => `<dependency>${coordinates(text)}</dependency>`).join('\n');
  return `<project><modelVersion>4.0.0</modelVersion>${coordinates('momus:download:1')}
<dependencies>${dependencies}</dependencies></project>\n`;
}
