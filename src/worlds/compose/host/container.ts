import { UsageError } from '../../../core/errors/usage-error.ts';
import { MILLISECOND, type Nanos, SECOND } from '../../../core/world/nanos.ts';
import { type Account, accountBy } from '../../local/accounts.ts';
import type { CachedImage, ServiceImage } from '../images/cache.ts';
import type { ComposeService, Healthcheck, Mount } from '../project.ts';
import { resolveWithin, textIn } from './image-files.ts';
import { signalNamed } from './signals.ts';

/** A command with everything that it needs to run in a container. */
export interface ContainerCommand {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  /** The user as the service or image names it; empty for root. */
  readonly user: string;
  readonly account: Account;
  readonly workingDir: string;
}

/** The effective configuration of a service: its Compose settings merged over its image's. */
export interface Container extends ContainerCommand {
  readonly service: ComposeService;
  readonly root: string;
  /** Path of the file that lists the owners of the image's files (see `ServiceImage`). */
  readonly owners: string | null;
  /** The hooks that run after its first start, in order. */
  readonly postStart: readonly ContainerCommand[];
  /** Sorted with outer directories first. Targets are resolved paths in the image. */
  readonly mounts: readonly Mount[];
  /** The data directories that the image declares with `VOLUME`, as resolved paths. */
  readonly dataFolders: readonly string[];
  /** Null if there is no health check. */
  readonly health: Health | null;
  /** The signal that asks it to stop. */
  readonly stopSignal: number;
  /** The TCP ports that the image declares with `EXPOSE`. */
  readonly exposed: readonly number[];
}

/** A health check, with Docker's defaults filled in. */
export interface Health {
  readonly command: readonly string[];
  /** How long one check may take, in ms. */
  readonly timeout: number;
  readonly interval: Nanos;
  /** Failures during this time after the start do not count, and checks are `startInterval` apart. */
  readonly startPeriod: Nanos;
  readonly startInterval: Nanos;
  /** The number of consecutive failures after which the service is unhealthy. */
  readonly retries: number;
}

const SIGTERM = 15;

/** The PATH of a container whose image sets none. */
export const DEFAULT_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

export function containerOf(
  service: ComposeService,
  { root, config, owners = null }: CachedImage & Partial<Pick<ServiceImage, 'owners'>>,
): Container {
  const fail = (why: string): never => {
    throw new UsageError(`${service.place}: ${why}`);
  };
  const entrypoint = service.entrypoint ?? config.Entrypoint ?? [];
  // As in Docker, overriding the entrypoint discards the image's command.
  const command = service.command ?? (service.entrypoint === null ? (config.Cmd ?? []) : []);
  if (entrypoint.length + command.length === 0)
    fail(`neither ${service.name} nor its image specifies a command; add a command`);
  // An empty string, as from an unset variable, falls back to the image's value.
  const user = service.user || config.User || '';
  const workingDir = service.workingDir || config.WorkingDir || '/';
  if (!workingDir.startsWith('/')) fail(`working_dir: ${workingDir} must begin with /`);
  const accountOf = (name: string): Account => {
    const found = accountBy(name, (path) => textIn(root, path));
    return typeof found === 'string'
      ? fail(`the image of ${service.name} has no user ${JSON.stringify(name)}`)
      : found;
  };
  const account = accountOf(user);
  const groups = service.groups.map((group) => {
    const member = accountBy(`0:${group}`, (path) => textIn(root, path));
    return typeof member === 'string'
      ? fail(`the image of ${service.name} has no group ${group}`)
      : member.gid;
  });
  const imageVolumes = Object.keys(config.Volumes ?? {}).map((target): Mount => {
    return {
      type: 'volume',
      name: null,
      readOnly: false,
      subpath: '',
      noCopy: false,
      target,
      place: service.place,
    };
  });
  const mounts = new Map(
    [...imageVolumes, ...service.mounts].map((mount) => {
      const target = resolveWithin(root, mount.target);
      return [target, { ...mount, target }] as const;
    }),
  );
  const environmentOf = ({ home }: Account) => ({
    PATH: DEFAULT_PATH,
    HOSTNAME: service.hostname,
    HOME: home,
    ...Object.fromEntries((config.Env ?? []).map(splitAssignment)),
    ...service.environment,
  });
  const postStart = service.postStart.map((hook): ContainerCommand => {
    const hookUser = hook.user ?? user;
    const hookAccount = accountOf(hookUser);
    return {
      command: hook.command,
      environment: { ...environmentOf(hookAccount), ...hook.environment },
      user: hookUser,
      account: hookAccount,
      workingDir: hook.workingDir ?? workingDir,
    };
  });
  return {
    service,
    root,
    owners,
    postStart,
    command: [...entrypoint, ...command],
    environment: environmentOf(account),
    user,
    account: { ...account, groups: [...account.groups, ...groups] },
    workingDir,
    mounts: [...mounts.values()].sort((a, b) => a.target.split('/').length - b.target.split('/').length),
    dataFolders: imageVolumes.map(({ target }) => resolveWithin(root, target)),
    health: healthOf(service.healthcheck, { root, config }),
    stopSignal: service.stopSignal ?? signalNamed(config.StopSignal ?? '') ?? SIGTERM,
    exposed: Object.keys(config.ExposedPorts ?? {})
      .filter((port) => !port.endsWith('/udp'))
      .map((port) => Number.parseInt(port, 10)),
  };
}

function healthOf(check: Healthcheck | 'none' | null, { config }: CachedImage): Container['health'] {
  if (check === 'none') return null;
  const shell = config.Shell ?? ['/bin/sh', '-c'];
  const { Test, Timeout, Interval, StartPeriod, StartInterval, Retries } = config.Healthcheck ?? {};
  const [form, ...words] = Test ?? [];
  const imageCommand = form === 'CMD' ? words : form === 'CMD-SHELL' ? [...shell, words.join(' ')] : null;
  const command =
    check?.test == null ? imageCommand : typeof check.test === 'string' ? [...shell, check.test] : check.test;
  if (command === null) return null;
  return {
    command,
    timeout: (check?.timeout || Timeout || 30 * SECOND) / MILLISECOND,
    interval: check?.interval || Interval || 30 * SECOND,
    startPeriod: check?.startPeriod || StartPeriod || 0,
    startInterval: check?.startInterval || StartInterval || 5 * SECOND,
    retries: check?.retries || Retries || 3,
  };
}

function splitAssignment(text: string): [string, string] {
  const [name] = text.split('=', 1) as [string];
  return [name, text.slice(name.length + 1)];
}
