import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { StartError } from '../../../core/errors/start-error.ts';
import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Cluster, NodeLocation } from '../../../core/world/process-deployment.ts';
import { listens } from '../../servers/listens.ts';
import { AwaitedPorts } from '../host/awaited-ports.ts';
import type { Container } from '../host/container.ts';

/**
 * Time to wait for a port that only the image declares. The service may run a different program that never opens it.
 */
const EXPOSED_PORT_TIMEOUT_MS = 10_000;

const CONNECT_TIMEOUT_MS = 1_000;

export type Ready = (location: NodeLocation, cluster: Pick<Cluster, 'run'>) => Promise<boolean>;

/**
 * Returns the readiness check of a service. It is ready when its health check passes or, without one, when its ports
 * accept connections. A job is ready when it has completed. The first check also runs the `post_start` hooks.
 */
export function readinessOf(container: Container, isJob: boolean): Ready {
  const { service, health, exposed } = container;
  const ports = service.ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target);
  /** The health check in progress. A slow check is awaited instead of being started again. */
  let pendingCheck: Promise<boolean> | null = null;
  const awaitedPorts = new AwaitedPorts(ports);
  let firstCheckAt: number | null = null;
  let hooks: Promise<void> | undefined;
  return async (location, cluster) => {
    if (container.postStart.length > 0) {
      if (hooks === undefined && !existsSync(join(location.home, 'pid'))) return false;
      hooks ??= runHooks(container, location, cluster);
      await hooks;
    }
    if (existsSync(join(location.home, 'ended'))) return true;
    if (isJob) return false;
    if (health !== null) {
      pendingCheck ??= runHealthCheck(health, location, cluster).finally(() => {
        pendingCheck = null;
      });
      return pendingCheck;
    }
    const isOpen = (port: number) => listens(location.address, port, CONNECT_TIMEOUT_MS);
    firstCheckAt ??= Date.now();
    if (ports.length > 0) {
      const open = await Promise.all(ports.map(isOpen));
      const missing = awaitedPorts.missing(
        (port) => open[ports.indexOf(port)]!,
        (Date.now() - firstCheckAt) * MILLISECOND,
      );
      return missing === undefined && existsSync(join(location.home, 'pid'));
    }
    if (exposed.length === 0 || Date.now() - firstCheckAt > EXPOSED_PORT_TIMEOUT_MS)
      return existsSync(join(location.home, 'pid'));
    return (await Promise.all(exposed.map(isOpen))).includes(true);
  };
}

async function runHooks(
  { postStart }: Container,
  { id, home }: NodeLocation,
  cluster: Pick<Cluster, 'run'>,
): Promise<void> {
  for (const [i, { command }] of postStart.entries())
    await cluster.run(id, ['sh', join(home, `hook-${i}.sh`), ...command]).catch((error: Error) => {
      throw new StartError(`its post_start hook fails: ${error.message}`, { cause: error });
    });
}

async function runHealthCheck(
  { command, timeout }: NonNullable<Container['health']>,
  location: NodeLocation,
  cluster: Pick<Cluster, 'run'>,
): Promise<boolean> {
  const timeoutSeconds = String(Math.ceil(timeout / 1e3));
  try {
    await cluster.run(location.id, [
      'timeout',
      '--signal=KILL',
      timeoutSeconds,
      'sh',
      join(location.home, 'run.sh'),
      ...command,
    ]);
    return true;
  } catch (error) {
    throw new StartError(`its health check fails: ${(error as Error).message}`, { cause: error });
  }
}
