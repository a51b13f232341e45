import { existsSync } from 'node:fs';
import { DOCKER_HUB, parseReference } from '../reference.ts';
import { type Engine, runClient } from './engine.ts';

/** The prefix of the label that containerd puts on content pulled from a registry. */
const REGISTRY_LABEL_PREFIX = 'containerd.io/distribution.source.';

/** Creates an engine that uses containerd's client `ctr`, which cannot build images and needs fully qualified names. */
export function containerd(version: string): Engine {
  const run = (...args: readonly string[]) => runClient('ctr', args);
  return {
    client: 'ctr',
    version,
    async find(name) {
      if (name.startsWith('sha256:')) return undefined;
      const lines = await run('images', 'list', `name==${JSON.stringify(qualifiedName(name))}`);
      const [digest] = /sha256:[0-9a-f]{64}/.exec(lines) ?? [];
      if (digest === undefined) return undefined;
      const labels = await run('content', 'list', `digest==${digest}`);
      const digests = labels.includes(REGISTRY_LABEL_PREFIX)
        ? [`${parseReference(name).short}@${digest}`]
        : [];
      return { name, id: digest.slice('sha256:'.length), digests };
    },
    pull: async (name) => void (await run('images', 'pull', qualifiedName(name))),
    save: async ({ name }, file) => void (await run('images', 'export', file, qualifiedName(name))),
    build: null,
  };
}

/** Whether containerd's socket exists. Without it, `ctr` would block. */
export function hasContainerd(): boolean {
  return existsSync(process.env.CONTAINERD_ADDRESS || '/run/containerd/containerd.sock');
}

function qualifiedName(name: string): string {
  const { registry, repository, tag, digest } = parseReference(name);
  const host = registry === DOCKER_HUB ? 'docker.io' : registry;
  return `${host}/${repository}${tag === null ? '' : `:${tag}`}${digest === null ? '' : `@${digest}`}`;
}
