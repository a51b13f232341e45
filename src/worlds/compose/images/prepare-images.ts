import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { UsageError } from '../../../core/errors/usage-error.ts';
import type { UsedImages } from '../../../core/spec/test-spec.ts';
import type { ComposeProject } from '../project.ts';
import type { ServiceImage } from './cache.ts';
import type { PreparedImages, WantedImages } from './prepare.ts';

const PROGRAM = fileURLToPath(new URL('./serve.js', import.meta.url));

/**
 * Builds or pulls the images of all services and unpacks them. It uses a separate process, because a test's process may
 * have a virtual network and clock. `note` receives remarks for the user. `pinnedImages` pins the images of an earlier run,
 * except for images that are built. Rejects with a `UsageError` that says what is missing.
 */
export async function prepareImages(
  { name, folder, services }: ComposeProject,
  note: (text: string) => void = () => {},
  pinnedImages: UsedImages = {},
): Promise<ReadonlyMap<string, ServiceImage>> {
  const request: WantedImages = {
    name,
    folder,
    asked: pinnedImages,
    services: services.map(({ name, place, image, build }) => ({ name, place, image, build })),
  };
  const { stdout } = await execa(process.execPath, [PROGRAM], { input: JSON.stringify(request) });
  const response = JSON.parse(stdout) as PreparedImages;
  if ('mistakes' in response) throw new UsageError(response.mistakes);
  for (const text of response.notes) note(text);
  return new Map(response.images);
}
