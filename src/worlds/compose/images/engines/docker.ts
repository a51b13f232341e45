import { mkdtempSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { removeTree } from '../../../../core/runtime/remove.ts';
import { type Engine, type EngineImage, runClient } from './engine.ts';

/**
 * Disables build attestations. They contain a timestamp, which would give an unchanged image a new digest on every
 * build.
 */
const NO_ATTESTATIONS = { BUILDX_NO_DEFAULT_ATTESTATIONS: '1' };

/** An engine whose client is compatible with Docker's command line. */
export function dockerLike(client: 'docker' | 'podman' | 'nerdctl', version: string): Engine {
  const run = (...args: readonly string[]) => runClient(client, args);
  return {
    client,
    version,
    async find(name) {
      const text = await run('image', 'inspect', name).catch(() => '[]');
      const [found] = JSON.parse(text) as readonly { Id: string; RepoDigests?: readonly string[] | null }[];
      return found && { name, id: found.Id.replace(/^sha256:/, ''), digests: found.RepoDigests ?? [] };
    },
    pull: async (name) => void (await run('pull', '--quiet', name)),
    save: async ({ id }: EngineImage, file) => void (await run('save', '--output', file, id)),
    async build(name, flags, input) {
      const build = (buildFlags: readonly string[], text?: string) =>
        runClient(client, ['build', '--quiet', '--tag', name, ...buildFlags], {
          input: text,
          env: NO_ATTESTATIONS,
        });
      if (input === undefined || client !== 'podman') await build(flags, input);
      else
        await withTempDockerfile(input, (file) => build(flags.map((flag) => (flag === '-' ? file : flag))));
    },
  };
}

/**
 * Writes a Dockerfile to a temporary file for `use`. Podman reads its input by opening /dev/stdin, which fails for the
 * sockets that Node uses as pipes.
 */
async function withTempDockerfile(text: string, use: (file: string) => Promise<unknown>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'momus-build-'));
  try {
    writeFileSync(join(folder, 'Dockerfile'), text);
    await use(join(folder, 'Dockerfile'));
  } finally {
    removeTree(folder);
  }
}
