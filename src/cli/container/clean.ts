import { runClient } from '../../worlds/compose/images/engines/engine.ts';
import { IMAGE_NAME } from './image.ts';

/**
 * Removes the images and volumes that Momus created. Returns the removed names, and the engine's error for each item
 * that is still in use.
 */
export async function removeImagesAndVolumes(
  client: string,
): Promise<{ cleaned: string[]; failures: string[] }> {
  const cleaned: string[] = [];
  const failures: string[] = [];
  // Podman puts `localhost/` before the names of images.
  const ownNamePattern = new RegExp(
    `^(localhost/)?${IMAGE_NAME}(:[0-9a-f]+|-packages-[0-9a-f]+|-cache-\\d+)$`,
  );
  for (const [kind, format] of [
    ['volume', '{{.Name}}'],
    ['image', '{{.Repository}}:{{.Tag}}'],
  ] as const) {
    const names = (await runClient(client, [kind, 'ls', '--format', format])).split(/\r?\n/);
    for (const name of names.filter((listed) => ownNamePattern.test(listed)))
      await runClient(client, [kind, 'rm', name]).then(
        () => cleaned.push(name),
        (error: Error) => failures.push(`${name}: ${error.message}`),
      );
  }
  return { cleaned, failures };
}
