import type { HostUrl, TransportParts } from './remote.ts';
import { fail, quoted } from './shell.ts';

/**
 * The transport for a container on this machine. Its network is changed from outside, with `nsenter` and the PID of its
 * first process, because images usually lack the tools and containers lack the privileges.
 */
export function containerRemote(engine: 'docker' | 'podman'): (hostUrl: HostUrl) => TransportParts {
  return ({ host, parameters }) => {
    const name = quoted(host);
    const inspect = (format: string) => `${engine} inspect --format ${quoted(format)} ${name}`;
    const addresses = '{{range .NetworkSettings.Networks}}{{.IPAddress}} {{end}}';
    return {
      names: `echo "$DOCKER_HOST"; ${engine} context show`,
      shell: (script) => ['sh', '-c', script],
      address:
        parameters.address === undefined
          ? `found=$(${inspect(addresses)}) || exit; set -- $found; echo "$1"`
          : `echo ${quoted(parameters.address)}`,
      // Verify that the PID belongs to the container: with a remote engine, it could match an unrelated local process.
      // Also make sure that the rules do not end up in the machine's own network.
      inNetwork: (script) =>
        [
          `set -- $(${inspect('{{.State.Pid}} {{.Id}}')})`,
          `grep -qsF "$2" "/proc/$1/mountinfo" "/proc/$1/cgroup" || ${fail(`the engine of ${host} is not on this machine, or the container does not run`)}`,
          `[ "$(id -u)" = 0 ] || ${fail(`it takes root to change the network of ${host}`)}`,
          `[ "$(readlink "/proc/$1/ns/net")" != "$(readlink /proc/self/ns/net)" ] || ${fail(`${host} has the network of this machine, whose other programs would be cut off, too`)}`,
          `nsenter --target "$1" --net sh -c ${quoted(script)}`,
        ].join('\n'),
      service: {
        kill: `${engine} kill ${name}`,
        start: `${engine} start ${name}`,
        pause: `${engine} pause ${name}`,
        resume: `${engine} unpause ${name}`,
      },
      irreversibleKill: [
        `removes=$(${inspect('{{.HostConfig.AutoRemove}}')}) || exit`,
        `[ "$removes" != true ] || echo ${quoted(`${host} was started with --rm, so a kill would delete it and its anonymous volumes`)}`,
      ].join('\n'),
      whyNoMachine: 'a container has the clock and the disk of the machine below it',
    };
  };
}
