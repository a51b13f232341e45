import { join } from 'node:path';
import { inShellQuotes as quote } from '../../../core/text/in-quotes.ts';
import type { NodeLocation } from '../../../core/world/process-deployment.ts';
import {
  ANTITHESIS_LINES_TO,
  ANTITHESIS_OUTPUT_DIR,
  ANTITHESIS_OUTPUT_FILES,
  OUTPUT_FILE_VARIABLE,
} from '../../../core/world/program-lines.ts';
import { RUN_MARK } from '../../local/run-mark.ts';
import type { Container, ContainerCommand } from '../host/container.ts';
import { engineSocketsIn } from '../host/engine-sockets.ts';
import { resolveWithin } from '../host/image-files.ts';
import { kindOf } from '../host/storage.ts';
import type { Mount } from '../project.ts';

/** Paths and addresses that the scripts of a service contain. */
export interface ScriptContext {
  readonly location: NodeLocation;
  /** The content of /etc/hosts. */
  readonly hosts: string;
  /** The addresses of the hosts that the service cannot reach. */
  readonly unreachableAddresses: readonly string[];
  /** The directories of shared volumes, keyed by volume name. */
  readonly shared: ReadonlyMap<string, string>;
}

/**
 * Programs send messages to their test by appending lines to a file. This is the mount point of that file's directory
 * in the container. The whole directory is mounted because each command that runs in the container has its own file.
 */
const MESSAGE_DIRECTORY = '/dev/momus';

/**
 * Generates the files for a service's home directory. `start.sh` runs the service, and `run.sh COMMAND...` runs a
 * command in its container. `hook-0.sh` and so on do the same with the user and the settings of each hook.
 */
export function scriptsOf(container: Container, context: ScriptContext): Record<string, string> {
  return {
    hosts: context.hosts,
    'start.sh': startScript(container, context),
    'inside.sh': insideScript(container, context),
    'run.sh': runScript(container, context),
    ...Object.fromEntries(container.postStart.map((hook, i) => [`hook-${i}.sh`, runScript(hook, context)])),
    ...Object.fromEntries(
      container.mounts.flatMap((mount, i) => (mount.type === 'text' ? [[`given/${i}`, mount.text]] : [])),
    ),
  };
}

/**
 * Generates `start.sh`. As in a container, output goes through a pipe, so a program that reopens /dev/stdout neither
 * fails nor truncates the log.
 */
function startScript(
  { service, account }: Container,
  { location, unreachableAddresses }: ScriptContext,
): string {
  return `#!/bin/sh
cd ${quote(location.home)}
[ ! -e ended ] || exec sleep infinity
rm -f pid output input
mkfifo -m 600 output
chown ${account.uid} output
${unreachableAddresses.map((address) => `ip route replace unreachable ${address} || exit`).join('\n')}
ulimit -n "$(ulimit -Hn)"
${service.ulimits
  .map(
    ([name, soft, hard]) =>
      `prlimit --pid $$ ${quote(`--${name}=${formatLimit(soft)}:${formatLimit(hard)}`)}`,
  )
  .join('\n')}
cat <output &
${service.hasInput ? 'mkfifo -m 600 input' : 'ln -s /dev/null input'}
unshare --mount --propagation private --uts --ipc --pid --fork --kill-child sh ./inside.sh <>input >output 2>&1
code=$?
wait
# Who has done its work is not started again, as a job that others wait for.
[ $code != 0 ] || ${service.restart === 'always' ? 'exit 0' : '{ : >ended; exec sleep infinity; }'}
exit $code
`;
}

/**
 * Generates `inside.sh`, which runs in new namespaces, builds the file system and execs the service. It first reads its
 * PID as the host sees it, through which `run.sh` finds these namespaces.
 */
function insideScript(container: Container, context: ScriptContext): string {
  const { service, root, account, workingDir, command } = container;
  const { location } = context;
  const file = (path: string) => `"$R"${quote(resolveWithin(root, path))}`;
  return `#!/bin/sh
set -e
read -r number rest </proc/self/stat
H=${quote(location.home)}
D=${quote(location.data)}
R=$H/root
mkdir -p "$H/upper" "$H/work" "$R"
mount -t overlay -o ${quote(`lowerdir=${root}`)},"upperdir=$H/upper,workdir=$H/work" overlay "$R"
mkdir -p "$R/proc" "$R/sys" "$R/dev" "$R/etc"
${Object.entries(service.sysctls)
  .map(([name, value]) => `echo ${quote(value)} >/proc/sys/${quote(name.replaceAll('.', '/'))}`)
  .join('\n')}
mount -t proc -o nosuid,nodev,noexec proc "$R/proc"
mount --bind "$R/proc/sys" "$R/proc/sys"
mount -o remount,bind,ro "$R/proc/sys"
[ ! -e "$R/proc/sysrq-trigger" ] || mount --bind /dev/null "$R/proc/sysrq-trigger"
mount -t sysfs -o ro,nosuid,nodev,noexec sysfs "$R/sys"
mount -t tmpfs -o mode=755,nosuid dev "$R/dev"
for device in null zero full random urandom tty; do
  : >"$R/dev/$device"
  mount --bind "/dev/$device" "$R/dev/$device"
done
[ -z "$${OUTPUT_FILE_VARIABLE}" ] || { mkdir "$R${MESSAGE_DIRECTORY}"; mount --bind "\${${OUTPUT_FILE_VARIABLE}%/*}" "$R${MESSAGE_DIRECTORY}"; }
mkdir -m 1777 "$R${ANTITHESIS_OUTPUT_DIR}"
[ -z "$${OUTPUT_FILE_VARIABLE}" ] || for file in ${ANTITHESIS_OUTPUT_FILES.join(' ')}; do
  : >"$R$file"
  mount --bind "$${OUTPUT_FILE_VARIABLE}" "$R$file"
done
mkdir "$R/dev/pts" "$R/dev/shm"
mount -t devpts -o newinstance,ptmxmode=0666,mode=0620 devpts "$R/dev/pts"
ln -s pts/ptmx "$R/dev/ptmx"
ln -s /proc/self/fd "$R/dev/fd"
for n in '0 stdin' '1 stdout' '2 stderr'; do ln -s "/proc/self/fd/\${n% *}" "$R/dev/\${n#* }"; done
mount -t tmpfs -o ${quote(`mode=1777,nosuid,nodev,size=${mountSize(service.shmSize ?? '64m')}`)} shm "$R/dev/shm"
cat "$H/hosts" >${file('/etc/hosts')}
echo ${quote(service.hostname)} >${file('/etc/hostname')}
hostname ${quote(service.hostname)}
${container.mounts.map((mount, i) => mountCommands(mount, i, context, root)).join('\n')}
mkdir -p ${file(workingDir)}
${service.readOnly ? 'mount -o remount,bind,ro "$R"' : ''}
echo "$number" >"$H/pid"
exec ${environment(container)} "$(command -v unshare)" --root="$R" --wd=${quote(workingDir)} --setgid ${account.gid} --setuid ${account.uid} ${command.map(quote).join(' ')}
`;
}

/** Generates `run.sh`, which runs another command in the container, such as a health check. */
function runScript(container: ContainerCommand, { location }: ScriptContext): string {
  const { account, workingDir } = container;
  return `#!/bin/sh
read -r number <${quote(join(location.home, 'pid'))} || exit 1
exec ${environment(container)} "$(command -v nsenter)" --target "$number" --mount --uts --ipc --pid --root --wd="/proc/$number/root"${quote(workingDir)} --setgid ${account.gid} --setuid ${account.uid} "$@"
`;
}

function environment({ environment }: ContainerCommand): string {
  const assignments = Object.entries(environment).map(([name, value]) => quote(`${name}=${value}`));
  // Keep `RUN_MARK`, which identifies the run's processes, and rewrite the paths of the message files to be under
  // `MESSAGE_DIRECTORY`. They come last, because a service that redirects the SDK's output would hide its assertions.
  const messageVariables = [OUTPUT_FILE_VARIABLE, ANTITHESIS_LINES_TO].map(
    (name) => `\${${name}:+${name}=${MESSAGE_DIRECTORY}/"\${${name}##*/}"}`,
  );
  const own = [
    `${RUN_MARK}="$${RUN_MARK}"`,
    `ANTITHESIS_OUTPUT_DIR=${ANTITHESIS_OUTPUT_DIR}`,
    ...messageVariables,
  ];
  return ['"$(command -v env)" -i', ...assignments, ...own].join(' ');
}

/** Returns the shell lines that set up one mount. */
function mountCommands(mount: Mount, i: number, context: ScriptContext, image: string): string {
  const inImage = quote(join(image, mount.target));
  const target = `"$R"${quote(mount.target)}`;
  const options = 'readOnly' in mount && mount.readOnly ? `\nmount -o remount,bind,ro ${target}` : '';
  const bindFile = (from: string) =>
    `mkdir -p "$(dirname ${target})"\n[ -e ${target} ] || : >${target}\nmount --bind ${from} ${target}${options}`;
  if (mount.type === 'tmpfs') {
    const size = mount.size === null ? '' : `,size=${mountSize(mount.size)}`;
    const owner = `mode=${mount.mode.toString(8)},uid=${mount.uid},gid=${mount.gid}`;
    return `mkdir -p ${target}\nmount -t tmpfs -o ${quote(`${owner},nosuid,nodev${size}`)} tmpfs ${target}${options}`;
  }
  if (mount.type === 'text') {
    const contentFile = `"$H/given/${i}"`;
    return `chown ${mount.uid}:${mount.gid} ${contentFile}\nchmod ${mount.mode.toString(8)} ${contentFile}\n${bindFile(contentFile)}`;
  }
  if (mount.type === 'volume') {
    const shared = mount.name === null ? undefined : context.shared.get(mount.name);
    const name = mount.name ?? `anonymous${mount.target.replaceAll('/', '-')}`;
    const folder = shared === undefined ? `"$D"/${quote(name)}` : quote(shared);
    const source = mount.subpath === '' ? folder : `${folder}/${quote(mount.subpath)}`;
    const fill = mount.noCopy ? '' : `\n${fillVolume(source, inImage, `"$H/filled-${i}"`)}`;
    return `${newVolume(source, target, inImage)}${fill}\nmount --bind ${source} ${target}${options}`;
  }
  const kind = kindOf(mount.source);
  if (kind === 'file') {
    if (mount.readOnly) return bindFile(quote(mount.source));
    // Bind a copy, so that the run cannot change the user's file.
    const copy = `"$H/bound-${i}"`;
    return `[ -e ${copy} ] || cp -a ${quote(mount.source)} ${copy}\n${bindFile(copy)}`;
  }
  if (kind === 'empty')
    return `${newVolume(`"$D/bound-${i}"`, target, inImage)}\nmount --bind "$D/bound-${i}" ${target}${options}`;
  // Mask engine sockets, which a mount of / or /run would expose, and which give full control of the machine.
  const maskSockets = engineSocketsIn(mount.source)
    .map((path) => `${target}/${quote(path)}`)
    .map((path) => `\n[ ! -e ${path} ] || mount --bind /dev/null ${path}`)
    .join('');
  if (mount.readOnly)
    return `mkdir -p ${target}\nmount --bind ${quote(mount.source)} ${target}${options}${maskSockets}`;
  const layer = `"$H/bound-${i}"`;
  const lower = mount.source.replace(/[\\:,]/g, '\\$&');
  return `mkdir -p ${target} ${layer}/upper ${layer}/work
chown --reference=${quote(mount.source)} ${layer}/upper
chmod --reference=${quote(mount.source)} ${layer}/upper
mount -t overlay -o ${quote(`lowerdir=${lower}`)},upperdir=${layer}/upper,workdir=${layer}/work overlay ${target}${maskSockets}`;
}

/** Creates an empty volume with the owner and mode that the image has at its mount point. */
function newVolume(folder: string, target: string, inImage: string): string {
  const copyOwnership = `chown --reference=${inImage} ${folder}; chmod --reference=${inImage} ${folder}`;
  return `mkdir -p ${target}\n[ -e ${folder} ] || { mkdir -p ${folder}; [ ! -d ${inImage} ] || { ${copyOwnership}; }; }`;
}

/**
 * Returns shell commands that copy the image's files into a volume that is empty at the service's first start. `flock`
 * serializes the services that share the volume.
 */
function fillVolume(folder: string, inImage: string, marker: string): string {
  const copy = `[ -n "$(ls -A ${folder})" ] || cp -a ${inImage}/. ${folder}`;
  return `[ -e ${marker} ] || [ ! -d ${inImage} ] || (flock 9; ${copy}) 9<${folder}\n: >${marker}`;
}

/** Converts a size such as `128mb` or `1.5G`, which Compose accepts and `mount` does not, to bytes. */
function mountSize(size: string): string {
  const [, count, unit = ''] = /^(\d+(?:\.\d+)?) ?([kmgt]?)i?b?$/.exec(size.toLowerCase()) ?? [];
  if (count === undefined) return size;
  return String(Math.floor(Number(count) * 1024 ** ['', 'k', 'm', 'g', 't'].indexOf(unit)));
}

function formatLimit(limit: string): string {
  return limit === '-1' ? 'unlimited' : limit;
}
