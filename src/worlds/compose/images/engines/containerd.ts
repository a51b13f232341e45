import { existsSync } from 'node:fs';
import { DOCKER_HUB, parseReference } from '../reference.ts';
import { type Engine, runClient } from './engine.ts';

/** Begins the note that containerd keeps with a part of an image that a registry has sent. */
const FROM_REGISTRY = 'containerd.io/distribution.source.';

/** containerd by itself, through its own client, which builds nothing and wants whole names. */
export function containerd(version: string): Engine {
  const run = (...args: readonly string[]) => runClient('ctr', args);
  return {
    client: 'ctr',
    version,
    async find(name) {
      if (name.startsWith('sha256:')) return undefined;
      const lines = await run('images', 'list', `name==${JSON.stringify(wholeName(name))}`);
      const [digest] = /sha256:[0-9a-f]{64}/.exec(lines) ?? [];
      if (digest === undefined) return undefined;
      const notes = await run('content', 'list', `digest==${digest}`);
      const digests = notes.includes(FROM_REGISTRY) ? [`${parseReference(name).short}@${digest}`] : [];
      return { name, id: digest.slice('sha256:'.length), digests };
    },
    pull: async (name) => void (await run('images', 'pull', wholeName(name))),
    save: async ({ name }, file) => void (await run('images', 'export', file, wholeName(name))),
    build: null,
  };
}

/** Whether containerd runs here, or how to reach it was said: its client would wait for it. */
export function hasContainerd(): boolean {
  return existsSync(process.env.CONTAINERD_ADDRESS || '/run/containerd/containerd.sock');
}

function wholeName(name: string): string {
  const { registry, repository, tag, digest } = parseReference(name);
  const host = registry === DOCKER_HUB ? 'docker.io' : registry;
  return `${host}/${repository}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
}
