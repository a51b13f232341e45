import { UsageError } from '../../../core/errors/usage-error.ts';
import { inQuotes } from '../../../core/text/in-quotes.ts';
import type { HostUrl, TransportParts } from './remote.ts';
import { quoted } from './shell.ts';

/** The ssh keep-alive interval. A host counts as lost after three missed responses. */
const KEEP_ALIVE_S = 5;

/** Runs the script in `$0`, as root if passwordless sudo is available. */
const AS_ROOT = `
if [ "$(id -u)" != 0 ] && sudo -n true 2>/dev/null; then exec sudo -n env "SSH_CONNECTION=$SSH_CONNECTION" sh -c "$0"; fi
exec sh -c "$0"`;

/**
 * Prints why `$unit` has no processes. The check is needed because systemd silently accepts a signal for a unit without
 * processes. Some services, such as Debian's postgresql, only group other units.
 */
const EXPLAIN_NO_PROCESSES = `
shown() { systemctl show --value --property="$1" "$unit"; }
state=$(shown LoadState) || exit
[ "$state" != not-found ] || { echo "systemd knows no service $unit there"; exit; }
# Where tasks aren't counted, older versions show the largest number.
{ shown MainPID; shown TasksCurrent; } | grep -qxE '[1-9][0-9]{0,9}' && exit
parts=$(shown ConsistsOf)
[ -z "$parts" ] && echo "the service $unit does not run there" || echo "the service $unit has no processes of its own; name one of its parts: $parts"`;

/** Prints why `$unit` cannot be started again after a kill: systemd unloads a transient unit once it has stopped. */
const EXPLAIN_TRANSIENT = `
transient=$(systemctl show --value --property=Transient "$unit") || exit
[ "$transient" != yes ] || echo "$unit is a transient unit (systemd-run), so a kill would delete it"`;

/**
 * The transport for a machine that runs sshd. Users, keys, ports and jump hosts come from the user's ssh configuration.
 * The URL's path names the systemd service that faults hit.
 */
export function sshRemote({ url, host, user, port, path, parameters }: HostUrl): TransportParts {
  // Reject patterns, which systemctl would expand, and units such as slices that contain other services.
  if (
    !/^([\w:.@\\][\w:.@\\-]*)?$/.test(path) ||
    /\.(slice|scope|target|mount|automount|swap|device)$/.test(path)
  )
    throw new UsageError(`${inQuotes(url)}: ${inQuotes(path)} is not a valid service name`);
  const target = user === '' ? host : `${user}@${host}`;
  const systemctl = (...actions: string[]) =>
    path === ''
      ? { why: `specify the systemd service to target, as in ${url}/etcd` }
      : actions.map((action) => `systemctl ${action} ${quoted(path)}`).join('; ');
  const options = ['BatchMode=yes', `ServerAliveInterval=${KEEP_ALIVE_S}`, 'ServerAliveCountMax=3'];
  return {
    names: `ssh -G -- ${quoted(target)} | sed -n 's/^hostname //p'`,
    shell: (script) => [
      ...(['ssh', '-T'] as const),
      ...options.flatMap((option) => ['-o', option]),
      ...(port === '' ? [] : ['-p', port]),
      ...['--', target, `exec sh -c ${quoted(AS_ROOT)} ${quoted(script)}`],
    ],
    // Ask the host for its address, because behind a jump host it differs from the address that this machine connects to.
    address:
      parameters.address === undefined
        ? 'set -- $SSH_CONNECTION; echo "$3"'
        : `echo ${quoted(parameters.address)}`,
    inNetwork: (script) => script,
    service: {
      kill: systemctl('kill --signal=KILL'),
      start: systemctl('reset-failed 2>/dev/null', 'start'),
      pause: systemctl('kill --signal=STOP'),
      resume: systemctl('kill --signal=CONT'),
    },
    unfitService: path === '' ? undefined : `unit=${quoted(path)}${EXPLAIN_NO_PROCESSES}`,
    irreversibleKill: path === '' ? undefined : `unit=${quoted(path)}${EXPLAIN_TRANSIENT}`,
  };
}

/**
 * Whether `ssh` exited because it lost its connection. The last output line is checked too, since a remote program can
 * also exit with code 255.
 */
export function isLostConnection(code: number | null | undefined, lastLine = ''): boolean {
  return (
    code === 255 &&
    /^(client_loop: |Timeout, server |Connection (to|reset by|closed by) |Read from remote host )/.test(
      lastLine,
    )
  );
}
