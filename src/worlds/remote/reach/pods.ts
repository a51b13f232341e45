import { UsageError } from '../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import type { Place, Reached } from './remote.ts';
import { fail, lineOf, quoted } from './shell.ts';

/** Time that a pod may take to be there again, s. */
const COMES_BACK_WITHIN = 100;

/** The names that kubectl has for the resource type Pod. */
const POD_TYPES: readonly string[] = ['pod', 'pods', 'po'];

/** A DNS subdomain name (RFC 1123), which Kubernetes requires of pod names. */
const POD_NAME = /^[a-z0-9]([a-z0-9.-]*[a-z0-9])?$/;

/** A pod of Kubernetes, as `kubectl` names it: `kubectl://pod/db-0?namespace=shop&context=staging`. */
export function podRemote(place: Place): Reached {
  const { context, namespace, container, address } = place.parameters;
  const pod = podIn(place);
  const asked = Object.entries({ context, namespace }).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}=${value}`],
  );
  const kubectl = lineOf(['kubectl', ...asked]);
  const within = container === undefined ? '' : ` --container=${quoted(container)}`;
  const unable = { why: 'Kubernetes can end a pod, and not pause it' };
  return {
    names: context === undefined ? `${kubectl} config current-context` : ':',
    shell: (script) => ['sh', '-c', script],
    address: [
      `found=$(${kubectl} get ${pod} --output=jsonpath='{.spec.hostNetwork} {.status.podIP}') || exit`,
      'set -- $found',
      `[ "$1" != true ] || ${fail('the pod has the network of its machine, whose other programs would be cut off, too')}`,
      `echo ${address === undefined ? '"$1"' : quoted(address)}`,
    ].join('\n'),
    inNetwork: (script) => `${kubectl} exec ${pod}${within} -- sh -c ${quoted(script)}`,
    service: {
      kill: `${kubectl} delete ${pod} --grace-period=0 --force --wait=false`,
      // Whatever made the pod makes the next one.
      start: `end=$(($(date +%s) + ${COMES_BACK_WITHIN})); until ${kubectl} wait ${pod} --for=condition=Ready --timeout=${COMES_BACK_WITHIN}s; do [ "$(date +%s)" -lt "$end" ] || exit 1; sleep 1; done`,
      pause: unable,
      resume: unable,
    },
    // A Job counts a deleted pod as a failure, and may not replace it. Deleting the mirror of a static pod kills nothing.
    irreversibleKill: [
      `owner=$(${kubectl} get ${pod} --output=jsonpath='{.metadata.ownerReferences[?(@.controller==true)].kind}') || exit`,
      'case $owner in',
      `  '') echo "a kill deletes ${pod}, and it has no controller that would recreate it" ;;`,
      `  Job | Node) echo "a kill deletes ${pod}, and its owner, a $owner, may not recreate it" ;;`,
      'esac',
    ].join('\n'),
    isMachine: 'a pod has the clock and the disk of the machine below it',
  };
}

/** Returns `pod/NAME`. Any other resource is rejected, because a kill deletes the resource that the address names. */
function podIn({ url, host, path }: Place): string {
  const [type, name] = path === '' ? ['pod', host] : [host.toLowerCase(), path];
  if (!POD_TYPES.includes(type))
    throw new UsageError(
      `${inQuotes(url)}: only pods are supported, because a kill deletes the resource; name one of its pods, as in kubectl://pod/db-0`,
    );
  if (!POD_NAME.test(name))
    throw new UsageError(`${inQuotes(url)}: ${inQuotes(name)} is not a valid pod name`);
  return `pod/${name}`;
}
