import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { statUserPath } from '../../core/runtime/stat-user-path.ts';
import { runnableTemplates } from '../../core/world/test-commands.ts';
import { testCommandsOf } from './host/test-commands.ts';
import { ImageCache } from './images/cache.ts';
import { findEngine } from './images/engines/find-engine.ts';
import { ImageFinder } from './images/image-finder.ts';
import type { Build, ComposeProject } from './project.ts';

/**
 * Whether a project has Antithesis test templates. Checks its mounts, its Dockerfiles and the images that are already
 * on this machine; it does not pull or build.
 */
export async function hasTemplates({ services }: ComposeProject): Promise<boolean> {
  const hasTemplatesIn = (root: string | null) => (service: ComposeProject['services'][number]) =>
    runnableTemplates(testCommandsOf(service.name, root, service.mounts)).length > 0;
  if (services.some(hasTemplatesIn(null))) return true;
  if (services.some(({ build }) => build !== null && dockerfileOf(build).includes('/opt/antithesis/test')))
    return true;
  const engine = await findEngine();
  const finder = new ImageFinder(new ImageCache(), typeof engine === 'string' ? null : engine);
  for (const service of services) {
    // Ignore an unreadable image here; the run reports it.
    const image =
      service.image === null ? undefined : await finder.findLocally(service.image).catch(() => undefined);
    if (image !== undefined && hasTemplatesIn(image.root)(service)) return true;
  }
  return false;
}

function dockerfileOf({ inline, context, dockerfile }: Build): string {
  const path = resolve(context, dockerfile ?? 'Dockerfile');
  return inline ?? (statUserPath(path)?.isFile() ? readFileSync(path, 'utf8') : '');
}
