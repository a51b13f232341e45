import { existsSync } from 'node:fs';
import { didYouMean } from '../../../core/text/did-you-mean.ts';
import { isEngineSocket } from '../host/engine-sockets.ts';
import type { Mount } from '../project.ts';
import type { Findings } from './findings.ts';
import type { Lookup } from './interpolate.ts';
import { pathAt } from './load-files.ts';
import { type DataMap, isMap, placeOf } from './located.ts';
import { mapAt } from './merge.ts';
import { isTrue, SOCKET } from './refusals.ts';
import { Settings } from './settings.ts';

export interface MountOptions {
  /** The whole file: its volumes, configs and secrets. */
  readonly project: DataMap;
  readonly lookup: Lookup;
  readonly findings: Findings;
}

/** Everything that a service finds in its file system besides its image. */
export function mountsOf(service: Settings, options: MountOptions): Mount[] {
  const volumes = service.each('volumes').flatMap((volume) => volumeMount(volume, options) ?? []);
  const memory = service.texts('tmpfs').map((text): Mount => {
    const [target, settings = ''] = text.split(':') as [string, string?];
    const size = /(?:^|,)size=([^,]+)/.exec(settings)?.[1] ?? null;
    return { type: 'tmpfs', target, size, place: placeOf(service.map, 'tmpfs')?.text ?? '' };
  });
  const given = (['configs', 'secrets'] as const).flatMap((part) =>
    service.each(part).flatMap((one) => givenFile(part, one, options) ?? []),
  );
  return [...volumes, ...memory, ...given];
}

function volumeMount(volume: Settings, { project, findings }: MountOptions): Mount | undefined {
  const { map } = volume;
  const [type, source, target] = [volume.text('type'), volume.text('source'), volume.text('target')];
  const place = placeOf(map, 'target') ?? placeOf(map, 'type');
  // Its text was refused.
  if (type === null && target === null) return undefined;
  if (target === null)
    return void findings.refuse(place, 'a volume needs a target: its mount point in the service');
  const common = { target, place: place?.text ?? '', readOnly: isTrue(map.read_only) };
  if (type === 'tmpfs') {
    const size = volume.within('tmpfs').text('size');
    return { type, target, size, place: common.place };
  }
  if (type === 'bind') {
    const path = pathAt(source ?? '', placeOf(map, 'source'));
    if (isEngineSocket(path)) return void findings.refuse(place, SOCKET);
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
  if (source === null) return { type, name: null, subpath, ...common };
  const volumes = mapAt(project, 'volumes');
  if (!Object.hasOwn(volumes, source))
    return void findings.refuse(
      place,
      `unknown volume ${source}${didYouMean(source, Object.keys(volumes))}; name it under volumes:`,
    );
  const options = new Settings(volumes[source], findings).within('driver_opts');
  const device = options.text('device');
  // What `driver_opts: { type: none, o: bind, device: ./folder }` is a long way to say.
  if (device !== null && (options.text('o') ?? '').split(',').includes('bind'))
    return { type: 'bind', source: pathAt(device, placeOf(options.map, 'device')), ...common };
  if (device !== null)
    findings.note(
      placeOf(options.map, 'device'),
      `the volume ${source} begins empty on the host's own disk, not at ${device}`,
    );
  return { type, name: source, subpath, ...common };
}

/** A config or secret as a file. */
function givenFile(part: 'configs' | 'secrets', one: Settings, options: MountOptions): Mount | undefined {
  const { project, lookup, findings } = options;
  const source = one.text('source') ?? '';
  const place = placeOf(one.map, 'source');
  const all = mapAt(project, part);
  const declared = all[source];
  if (!isMap(declared))
    return void findings.refuse(
      place,
      `${part} has no ${JSON.stringify(source)}${didYouMean(source, Object.keys(all))}`,
    );
  const said = new Settings(declared, findings);
  const asked = one.text('target') ?? source;
  const target = asked.startsWith('/') ? asked : `${part === 'secrets' ? '/run/secrets' : ''}/${asked}`;
  const common = { target, place: place?.text ?? '' };
  const [file, variable, content] = [said.text('file'), said.text('environment'), said.text('content')];
  if (file !== null) {
    const path = pathAt(file, placeOf(declared, 'file'));
    if (!existsSync(path)) return void findings.refuse(placeOf(declared, 'file'), `${path}: no such file`);
    return { type: 'bind', source: path, readOnly: true, ...common };
  }
  const text = content ?? (variable === null ? undefined : lookup(variable));
  if (text === undefined)
    return void findings.refuse(
      placeOf(all, source),
      variable === null
        ? `${source} is kept outside of this file; give it a file: or content:`
        : `the variable ${variable} is not set`,
    );
  // In quotes it is octal, too.
  const mode = Number(one.text('mode')?.replace(/^0(?=[0-7])/, '0o') ?? 0o444);
  return { type: 'text', text, mode, uid: one.number('uid') ?? 0, gid: one.number('gid') ?? 0, ...common };
}
