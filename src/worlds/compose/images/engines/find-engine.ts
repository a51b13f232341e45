import { scaledByLoad } from '../../../../core/watchdog/deadline.ts';
import { containerd, hasContainerd } from './containerd.ts';
import { dockerLike } from './docker.ts';
import { type Engine, type EngineError, runClient } from './engine.ts';
import { engineOutside } from './outside.ts';

/** Time allowed for an engine to report its version. */
const VERSION_TIMEOUT_MS = 20_000;

/** A kind of engine. `versionArgs` holds the client arguments that print the engine's version, and `version` extracts it. */
interface EngineKind {
  readonly client: string;
  readonly versionArgs: readonly string[];
  readonly version: RegExp;
  open(version: string): Engine;
}

/** The supported engines, in the order in which they are tried. */
const ENGINE_KINDS: readonly EngineKind[] = [
  {
    client: 'docker',
    versionArgs: ['version', '--format', '{{.Server.Version}}'],
    version: /^\S+$/m,
    open: (version) => dockerLike('docker', version),
  },
  {
    client: 'podman',
    versionArgs: ['version', '--format', '{{.Client.Version}}'],
    version: /^\S+$/m,
    open: (version) => dockerLike('podman', version),
  },
  {
    client: 'nerdctl',
    versionArgs: ['version'],
    version: /(?<=Server:[\s\S]*containerd:\s*Version:\s*)\S+/,
    open: (version) => dockerLike('nerdctl', version),
  },
  { client: 'ctr', versionArgs: ['version'], version: /(?<=Server:\s*Version:\s*)\S+/, open: containerd },
];

/**
 * Returns the first engine that responds, or a message that explains why none does. Each client locates its engine as
 * usual (DOCKER_HOST, CONTAINER_HOST, CONTAINERD_ADDRESS, contexts).
 */
export async function findEngine(): Promise<Engine | string> {
  const outerSocket = process.env.MOMUS_ENGINE_OUTSIDE;
  if (outerSocket) return engineOutside(outerSocket);
  const reasons: string[] = [];
  for (const { client, versionArgs, version, open } of ENGINE_KINDS) {
    if (client === 'ctr' && !hasContainerd()) continue;
    try {
      const text = await runClient(client, versionArgs, { timeout: scaledByLoad(VERSION_TIMEOUT_MS) });
      const [found] = version.exec(text) ?? [];
      if (found !== undefined) return open(found);
      reasons.push(`${client}: no answer`);
    } catch (error) {
      const { message, cause } = error as EngineError;
      const isMissing = (cause as NodeJS.ErrnoException).code === 'ENOENT';
      if (!isMissing) reasons.push(`${client}: ${message.split('\n').at(-1)!.trim()}`);
    }
  }
  return reasons.length === 0 ? 'no container engine is installed' : reasons.join('; ');
}
