import { ownSettings, type ProcessDeployment } from '../../toolkit.ts';
import type { Session } from '../connection.ts';
import type { Settings } from '../parameters.ts';
import { RequestClient } from './client.ts';
import { dump } from './dump.ts';
import { CHECK_INTERVAL } from './expiry.ts';
import { formatRequest } from './format-request.ts';
import { COMMANDS, type ZooKeeperRequest, zookeeperRequests } from './requests.ts';
import { closeSessions, digestOf, SUPERUSER } from './sessions.ts';

/** The options of the JVM that enable TTL znodes, delete them soon, and let a dump ignore ACLs. */
export const COMPARISON_OPTIONS: readonly string[] = [
  '-Dzookeeper.extendedTypesEnabled=true',
  `-Dznode.container.checkIntervalMs=${CHECK_INTERVAL}`,
  `-Dzookeeper.DigestAuthenticationProvider.superDigest=${digestOf(SUPERUSER)}`,
];

/** The API and the client for the workload `compare`. */
export function zookeeperComparison(
  settings: Settings,
): Required<Pick<ProcessDeployment, 'api' | 'newClient'>> {
  const has = (setting: RegExp) => ownSettings(settings).some((pair) => setting.test(pair.join('=')));
  const isSynced = settings['force-sync'] && !has(/forceSync=no$/);
  // A local session needs no quorum, so its reads may be stale, and no other server can close it.
  const hasLocalSessions = has(/^localSessionsEnabled=true$/i);
  const unanswered = new Set<Session>();
  return {
    newClient: (context) => new RequestClient(context, unanswered),
    api: {
      commands: COMMANDS,
      requests: zookeeperRequests,
      format: (request) => formatRequest(request as ZooKeeperRequest),
      dump,
      fence: (node) => closeSessions(node, unanswered),
      uncompared: ['watches and their notifications', 'the root znode'],
      ...(hasLocalSessions && { checks: ['replicas', 'restart'] }),
      ...(!isSynced && { caveats: ['unsynced-writes'] }),
    },
  };
}
