import { existsSync } from 'node:fs';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { isEngineSocket } from '../host/engine-sockets.ts';
import type { Mount } from '../project.ts';
import type { ServiceContext } from './context.ts';
import { pathAt } from './load-files.ts';
import { type DataMap, isMap, positionOf } from './located.ts';
import { mapAt } from './merge.ts';
import { Settings } from './settings.ts';
import { ENGINE_SOCKET_ERROR, isTrue } from './unsupported.ts';

/** Reads all mounts of a service: volumes, tmpfs, configs and secrets. */
export function mountsOf(service: Settings, options: ServiceContext): Mount[] {
  const volumes = service.each('volumes').flatMap((volume) => volumeMount(volume, options) ?? []);
  const named = volumes.flatMap((mount) => (mount.type === 'volume' && mount.name !== null ? [mount] : []));
  for (const { name, place, target, subpath } of named)
    if (subpath === '' && named.some((other) => other.name === name && other.target !== target))
      options.findings.warn(
        undefined,
        `${place}: the mounts of ${name} in one service do not share files, unless another service mounts it too`,
      );
  const tmpfsMounts = service.texts('tmpfs').map((text) => {
    const [target, settings = ''] = text.split(':') as [string, string?];
    return tmpfsMount(target, settings, positionOf(service.map, 'tmpfs')?.text ?? '');
  });
  const configMounts = (['configs', 'secrets'] as const).flatMap((section) =>
    service.each(section).flatMap((reference) => configMount(section, reference, options) ?? []),
  );
  return [...volumes, ...tmpfsMounts, ...configMounts];
}

/** Creates a tmpfs mount. `settings` holds mount options such as `size=64m,mode=770,uid=1000`. */
function tmpfsMount(target: string, settings: string, place: string): Mount {
  const options = new Map(
    settings.split(',').map((option) => option.split('=', 2) as [string, string | undefined]),
  );
  const numberAt = (name: string, base: number, fallback: number) => {
    const value = Number.parseInt(options.get(name) ?? '', base);
    return Number.isNaN(value) ? fallback : value;
  };
  return {
    type: 'tmpfs',
    target,
    place,
    size: options.get('size') ?? null,
    readOnly: options.has('ro'),
    mode: numberAt('mode', 8, 0o1777) & 0o7777,
    uid: numberAt('uid', 10, 0),
    gid: numberAt('gid', 10, 0),
  };
}

/** Reads a file mode. A string is octal, with or without a leading zero. */
function modeOf(settings: Settings): number | null {
  const { mode } = settings.map;
  if (typeof mode !== 'string') return settings.number('mode');
  if (/^(0o)?[0-7]+$/.test(mode)) return Number.parseInt(mode.replace('0o', ''), 8);
  settings.refuse('mode', `mode: ${JSON.stringify(mode)} is not an octal number`);
  return null;
}

/** Returns the first key under `volumes` with the same `name` as `key`. Such keys refer to one volume. */
function firstKeyOf(key: string, volumes: DataMap): string {
  const nameOf = (other: string) => mapAt(volumes, other).name ?? null;
  return nameOf(key) === null ? key : Object.keys(volumes).find((other) => nameOf(other) === nameOf(key))!;
}

function volumeMount(volume: Settings, { project, findings }: ServiceContext): Mount | undefined {
  const { map } = volume;
  const [type, source, target] = [volume.text('type'), volume.text('source'), volume.text('target')];
  const place = positionOf(map, 'target') ?? positionOf(map, 'type');
  // The short form was invalid and has already been reported.
  if (type === null && target === null) return undefined;
  if (target === null)
    return void findings.refuse(place, 'a volume needs a target: its mount point in the service');
  const common = { target, place: place?.text ?? '', readOnly: isTrue(map.read_only) };
  if (type === 'tmpfs') {
    const tmpfs = volume.within('tmpfs');
    const mode = (modeOf(tmpfs) || 0o1777) & 0o7777;
    return { type, size: tmpfs.text('size'), mode, uid: 0, gid: 0, ...common };
  }
  if (type === 'bind') {
    const path = pathAt(source ?? '', positionOf(map, 'source'));
    if (isEngineSocket(path)) return void findings.refuse(place, ENGINE_SOCKET_ERROR);
    const { create_host_path: creates = true } = volume.within('bind').map;
    if (!isTrue(creates) && !existsSync(path))
      findings.refuse(place, `${path}: no such file, and create_host_path is false`);
    return { type, source: path, ...common };
  }
  if (type !== 'volume')
    return void findings.refuse(
      place,
      `volumes of type ${type} are not supported; use volume, bind or tmpfs`,
    );
  const subpath = volume.within('volume').text('subpath') ?? '';
  if (subpath.split('/').includes('..'))
    return void findings.refuse(place, `subpath: ${subpath} may lead out of the volume; write it without ..`);
  // Docker does not fill a subpath from the image.
  const noCopy = isTrue(volume.within('volume').map.nocopy) || subpath !== '';
  if (!source) return { type, name: null, subpath, noCopy, ...common };
  const volumes = mapAt(project, 'volumes');
  if (!Object.hasOwn(volumes, source))
    return void findings.refuse(
      place,
      `unknown volume ${source}${didYouMean(source, Object.keys(volumes))}; declare it under volumes:`,
    );
  const { external = false } = mapAt(volumes, source);
  if (isMap(external) || isTrue(external))
    findings.warn(positionOf(volumes, source), `the external volume ${source} starts empty in every run`);
  const options = new Settings(volumes[source], findings).within('driver_opts');
  const device = options.text('device');
  // `driver_opts: { type: none, o: bind, device: ./dir }` is another way to write a bind mount.
  if (device !== null && (options.text('o') ?? '').split(',').includes('bind'))
    return { type: 'bind', source: pathAt(device, positionOf(options.map, 'device')), ...common };
  if (options.text('type') === 'tmpfs')
    findings.warn(
      positionOf(options.map, 'type'),
      `the tmpfs volume ${source} is on a disk in a test, so synced data survives a power loss`,
    );
  else if (device !== null)
    findings.note(
      positionOf(options.map, 'device'),
      `the volume ${source} begins empty on the host's own disk, not at ${device}`,
    );
  return { type, name: firstKeyOf(source, volumes), subpath, noCopy, ...common };
}

/** Returns the mount for a config or secret. */
function configMount(
  section: 'configs' | 'secrets',
  reference: Settings,
  options: ServiceContext,
): Mount | undefined {
  const { project, lookup, findings } = options;
  const source = reference.text('source') ?? '';
  const place = positionOf(reference.map, 'source');
  const definitions = mapAt(project, section);
  const declared = definitions[source];
  if (!isMap(declared))
    return void findings.refuse(
      place,
      `${section} has no ${JSON.stringify(source)}${didYouMean(source, Object.keys(definitions))}`,
    );
  const definition = new Settings(declared, findings);
  const requested = reference.text('target') ?? source;
  const target = requested.startsWith('/')
    ? requested
    : `${section === 'secrets' ? '/run/secrets' : ''}/${requested}`;
  const common = { target, place: place?.text ?? '' };
  const [file, variable, content] = [
    definition.text('file'),
    definition.text('environment'),
    definition.text('content'),
  ];
  if (file !== null) {
    const path = pathAt(file, positionOf(declared, 'file'));
    if (!existsSync(path)) return void findings.refuse(positionOf(declared, 'file'), `${path}: no such file`);
    return { type: 'bind', source: path, readOnly: true, ...common };
  }
  const variables = positionOf(declared, 'environment')?.lookup ?? lookup;
  const text = content ?? (variable === null ? undefined : variables(variable));
  if (text === undefined)
    return void findings.refuse(
      positionOf(definitions, source),
      variable === null
        ? `${source} is external, which is not supported; give it a file: or content:`
        : `the variable ${variable} is not set`,
    );
  return {
    type: 'text',
    text,
    mode: modeOf(reference) ?? 0o444,
    uid: reference.number('uid') ?? 0,
    gid: reference.number('gid') ?? 0,
    ...common,
  };
}
