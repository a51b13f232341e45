import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { CATALOG, runnableTemplates } from '../../core/world/test-commands.ts';
import { DEFAULT_PATH } from './host/container.ts';
import { ServiceFiles } from './host/service-files.ts';
import { testCommandsOf } from './host/suite-files.ts';
import { type CachedImage, ImageCache } from './images/cache.ts';
import { findEngine } from './images/engines/find-engine.ts';
import { ImageFinder } from './images/image-finder.ts';
import type { Build, ComposeProject, ComposeService } from './project.ts';

/** An Antithesis test suite has test templates, or else a workload that is the command of a service. */
export type SuiteKind = 'templates' | 'self-driving';

/** How programs signal the end of their setup: with the line itself, or with a function of an SDK. */
const SETUP_SIGNALS = [['antithesis_setup'], ['antithesis', 'setup_complete']];

/** Larger programs are not searched. */
const MAX_PROGRAM_BYTES = 2 ** 29;

/**
 * Returns the kind of Antithesis test suite that a project is, or null. Checks its mounts, its Dockerfiles and the images that are
 * already on this machine; it does not pull or build.
 */
export async function detectSuite({ services }: ComposeProject): Promise<SuiteKind | null> {
  const engine = await findEngine();
  const finder = new ImageFinder(new ImageCache(), typeof engine === 'string' ? null : engine);
  let kind: SuiteKind | null = null;
  for (const service of services) {
    // Ignore an unreadable image here; the run reports it.
    const image =
      service.image === null ? undefined : await finder.findLocally(service.image).catch(() => undefined);
    const files = new ServiceFiles({ root: image?.root ?? null, mounts: service.mounts });
    const dockerfile = service.build === null ? '' : dockerfileOf(service.build);
    if (
      dockerfile.includes('/opt/antithesis/test') ||
      runnableTemplates(testCommandsOf(service.name, files)).length > 0
    )
      return 'templates';
    const isInstrumented =
      /antithesis-[\w-]*instrumentor|libvoidstar/.test(dockerfile) ||
      dockerfile.includes(CATALOG) ||
      files.namesIn(CATALOG).length > 0;
    if (isInstrumented || programsOf(service, image).some((path) => signalsSetup(path, files)))
      kind = 'self-driving';
  }
  return kind;
}

/** The paths to which the words of a service's command may refer, such as an interpreter and its script. */
function programsOf(service: ComposeService, image: CachedImage | undefined): string[] {
  const { Entrypoint, Cmd, WorkingDir, Env } = image?.config ?? {};
  const command = [...(service.entrypoint ?? Entrypoint ?? []), ...(service.command ?? Cmd ?? [])];
  const path =
    service.environment.PATH ?? Env?.find((each) => each.startsWith('PATH='))?.slice(5) ?? DEFAULT_PATH;
  const directories = [service.workingDir || WorkingDir || '/', ...path.split(':')];
  const words = command.flatMap((word) => word.split(/[\s;&|]+/));
  return [...new Set(words.flatMap((word) => directories.map((each) => posix.resolve('/', each, word))))];
}

function signalsSetup(path: string, files: ServiceFiles): boolean {
  const stats = files.statsOf(path);
  if (!stats?.isFile() || stats.size > MAX_PROGRAM_BYTES) return false;
  const content = readFileSync(files.realPath(path)!);
  return SETUP_SIGNALS.some((texts) => texts.every((text) => content.includes(text)));
}

function dockerfileOf({ inline, context, dockerfile }: Build): string {
  const path = resolve(context, dockerfile ?? 'Dockerfile');
  return inline ?? (statUserPath(path)?.isFile() ? readFileSync(path, 'utf8') : '');
}
