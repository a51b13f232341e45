import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { StartError } from '../../../core/errors/start-error.ts';
import { MILLISECOND } from '../../../core/world/nanos.ts';
import type { Cluster, NodeSite } from '../../../core/world/process-deployment.ts';
import { listens } from '../../servers/listens.ts';
import { AwaitedPorts } from '../host/awaited-ports.ts';
import type { Container } from '../host/container.ts';

/**
 * Time to wait for a port that only the image declares. The service may run a different program that never opens it.
 */
const EXPOSED_PORT_TIMEOUT_MS = 10_000;

const CONNECT_TIMEOUT_MS = 1_000;

export type Ready = (site: NodeSite, cluster: Pick<Cluster, 'run'>) => Promise<boolean>;

/**
 * Returns the readiness check of a service. It is ready when its health check passes or, without one, when its ports
 * accept connections. A job is ready when it has completed.
 */
export function readinessOf(container: Container, isJob: boolean): Ready {
  const { service, health, exposed } = container;
  const ports = service.ports.filter(({ protocol }) => protocol === 'tcp').map(({ target }) => target);
  /** The health check in progress. A slow check is awaited instead of being started again. */
  let checking: Promise<boolean> | null = null;
  const awaited = new AwaitedPorts(ports);
  let since: number | null = null;
  return async (site, cluster) => {
    if (existsSync(join(site.home, 'ended'))) return true;
    if (isJob) return false;
    if (health !== null) {
      checking ??= check(health, site, cluster).finally(() => {
        checking = null;
      });
      return checking;
    }
    const isOpen = (port: number) => listens(site.address, port, CONNECT_TIMEOUT_MS);
    since ??= Date.now();
    if (ports.length > 0) {
      const open = await Promise.all(ports.map(isOpen));
      const missing = awaited.missing(
        (port) => open[ports.indexOf(port)]!,
        (Date.now() - since) * MILLISECOND,
      );
      return missing === undefined && existsSync(join(site.home, 'pid'));
    }
    if (exposed.length === 0 || Date.now() - since > EXPOSED_PORT_TIMEOUT_MS)
      return existsSync(join(site.home, 'pid'));
    return (await Promise.all(exposed.map(isOpen))).includes(true);
  };
}

async function check(
  { command, timeout }: NonNullable<Container['health']>,
  site: NodeSite,
  cluster: Pick<Cluster, 'run'>,
): Promise<boolean> {
  const within = String(Math.ceil(timeout / 1e3));
  try {
    await cluster.run(site.id, [
      'timeout',
      '--signal=KILL',
      within,
      'sh',
      join(site.home, 'run.sh'),
      ...command,
    ]);
    return true;
  } catch (error) {
    throw new StartError(`its health check fails: ${(error as Error).message}`, { cause: error });
  }
}
