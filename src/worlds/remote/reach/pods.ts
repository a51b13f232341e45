import { UsageError } from '../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import type { HostUrl, TransportParts } from './remote.ts';
import { fail, lineOf, quoted } from './shell.ts';

/** How long a pod may take to become ready again, in s. The kubelet delays repeated restarts by up to five minutes. */
const RESTART_TIMEOUT_S = 400;

/** How long the kubelet may take to report a kill, in s. */
const KILL_REPORT_TIMEOUT_S = 30;

/**
 * Fails, printing the name of PID 1, unless PID 1 is an init that only supervises other processes. Linux ignores a
 * SIGKILL sent to PID 1 from inside its namespace, so a server that runs as PID 1 cannot be killed.
 */
const REQUIRE_INIT = `read -r name </proc/1/comm; case $name in pause | tini | tini-static | dumb-init | docker-init | catatonit) ;; *) echo "$name"; exit 3 ;; esac`;

/** A script for a container that kills all of its processes but the init, which then exits. */
export const KILL_ALL = `${REQUIRE_INIT}; kill -s KILL -- -1`;

/** The names that kubectl has for the resource type Pod. */
const POD_TYPES: readonly string[] = ['pod', 'pods', 'po'];

/** A DNS subdomain name (RFC 1123), which Kubernetes requires of pod names. */
const POD_NAME = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;

/** The transport for a Kubernetes pod, such as `kubectl://pod/db-0?namespace=shop&context=staging`. */
export function podRemote(hostUrl: HostUrl): TransportParts {
  const { context, namespace, container, address } = hostUrl.parameters;
  const pod = podIn(hostUrl);
  const globalFlags = Object.entries({ context, namespace }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  const kubectl = lineOf(['kubectl', ...globalFlags]);
  const containerFlag = container === undefined ? '' : ` --container=${quoted(container)}`;
  const cannotPause = { why: 'Kubernetes cannot pause a pod' };
  const get = (fields: string) => `${kubectl} get ${pod} --output=jsonpath=${quoted(fields)}`;
  const exec = (script: string) => `${kubectl} exec ${pod}${containerFlag} -- sh -c ${quoted(script)}`;
  const states = get(
    `{.status.containerStatuses[${container === undefined ? '*' : `?(@.name=="${container}")`}].state}`,
  );
  return {
    names: context === undefined ? `${kubectl} config current-context` : ':',
    shell: (script) => ['sh', '-c', script],
    address: [
      `found=$(${kubectl} get ${pod} --output=jsonpath='{.spec.hostNetwork} {.status.podIP}') || exit`,
      'set -- $found',
      `[ "$1" != true ] || ${fail('the pod has the network of its machine, whose other programs would be cut off, too')}`,
      `echo ${address === undefined ? '"$1"' : quoted(address)}`,
    ].join('\n'),
    inNetwork: exec,
    service: {
      // Deleting the pod would not be a crash: even with --force, its processes get SIGTERM and time to shut down.
      kill: [
        `before=$(${states}) || exit`,
        exitIfDown('before'),
        // The shell dies with its container, so only the state of the pod shows whether the kill worked.
        `said=$(${exec(KILL_ALL)} 2>&1)`,
        `end=$(($(date +%s) + ${KILL_REPORT_TIMEOUT_S}))`,
        `until now=$(${states}) && [ "$now" != "$before" ]; do`,
        `  [ "$(date +%s)" -lt "$end" ] || { echo "${pod} still runs after SIGKILL: $said" >&2; exit 1; }`,
        '  sleep 1',
        'done',
      ].join('\n'),
      // The kubelet restarts the container.
      start: `end=$(($(date +%s) + ${RESTART_TIMEOUT_S})); until ${kubectl} wait ${pod} --for=condition=Ready --timeout=${RESTART_TIMEOUT_S}s; do [ "$(date +%s)" -lt "$end" ] || exit 1; sleep 1; done`,
      pause: cannotPause,
      resume: cannotPause,
    },
    irreversibleKill: [
      `found=$(${get('{.spec.restartPolicy},{.spec.hostPID},{.metadata.ownerReferences[?(@.controller==true)].kind}')}) || exit`,
      'case $found in',
      `  *,true,*) echo "${pod} shares the processes of its node (hostPID), which a kill would hit too"; exit 0 ;;`,
      `  *,Job) echo "${pod} belongs to a Job, which counts a kill as a failure and may not restart it"; exit 0 ;;`,
      '  Always,*) ;;',
      `  *) echo "the restartPolicy of ${pod} is not Always, so it may not restart after a kill"; exit 0 ;;`,
      'esac',
      `found=$(${states}) || exit`,
      exitIfDown('found'),
      `first=$(${exec(REQUIRE_INIT)})`,
      'case $? in',
      '  0) ;;',
      `  3) echo "$first is process 1 of ${pod}, which cannot be killed from inside; set shareProcessNamespace: true, or start it with an init such as tini" ;;`,
      `  *) echo "a kill needs sh in the image of ${pod}, and the permission for kubectl exec" ;;`,
      'esac',
    ].join('\n'),
    whyNoMachine: 'a pod has the clock and the disk of the machine below it',
  };
}

/**
 * Returns a line that ends the script if the container states in `variable` show that nothing is running. A stopped
 * sidecar does not count.
 */
function exitIfDown(variable: string): string {
  return `case $${variable} in *'"running"'*) ;; *'"waiting"'* | *'"terminated"'*) exit 0 ;; esac`;
}

/** Returns `pod/NAME`. Any other resource is rejected, because it may refer to several pods. */
function podIn({ url, host, path }: HostUrl): string {
  const [type, name] = path === '' ? ['pod', host] : [host.toLowerCase(), path];
  if (!POD_TYPES.includes(type))
    throw new UsageError(
      `${inQuotes(url)}: only pods are supported; name one of its pods, as in kubectl://pod/db-0`,
    );
  if (!POD_NAME.test(name))
    throw new UsageError(`${inQuotes(url)}: ${inQuotes(name)} is not a valid pod name`);
  return `pod/${name}`;
}
