import type { Build, BuiltImage } from '../project.ts';
import type { ServiceContext } from './context.ts';
import { resolvedVariables } from './environment.ts';
import { pathAt } from './load-files.ts';
import { type DataMap, isMap, positionOf } from './located.ts';
import { mapAt } from './merge.ts';
import { Settings } from './settings.ts';
import { isTrue } from './unsupported.ts';

/** A context that is not a local directory, such as a Git repository or `docker-image://alpine`. */
const REMOTE = /^(https?|ssh|git):|^git@|^github\.com\/|^[\w-]+:\/\//;

/**
 * Reads a service's `build`, or returns null if it has none. `trail` lists the services whose builds depend on this
 * one, to detect cycles.
 */
export function buildOf(
  service: Settings,
  options: ServiceContext,
  trail: readonly string[] = [],
): Build | null {
  if ((service.map.build ?? null) === null) return null;
  const build = service.within('build');
  const resolveContext = (text: string, from: DataMap, name: string) =>
    REMOTE.test(text) ? text : pathAt(text, positionOf(from, name) ?? positionOf(service.map, 'build'));
  const additionalContexts = build.within('additional_contexts');
  const contexts: Record<string, string | BuiltImage> = {};
  for (const [name, text] of Object.entries(build.record('additional_contexts'))) {
    const context = text?.startsWith('service:')
      ? imageOfService(
          text.slice('service:'.length),
          (why) => additionalContexts.refuse(name, why),
          options,
          trail,
        )
      : text && resolveContext(text, additionalContexts.map, name);
    if (context) contexts[name] = context;
  }
  const [dockerfile, inline] = [build.text('dockerfile'), build.text('dockerfile_inline')];
  if (dockerfile !== null && inline !== null)
    options.findings.refuse(
      positionOf(build.map, 'dockerfile'),
      'dockerfile and dockerfile_inline are mutually exclusive',
    );
  const args = [...resolvedVariables(build, 'args', options)];
  return {
    context: resolveContext(build.text('context') ?? '.', build.map, 'context'),
    dockerfile,
    inline,
    args: Object.fromEntries(args.filter((arg): arg is [string, string] => arg[1] !== undefined)),
    target: build.text('target') || null,
    contexts,
    flags: flagsOf(build, options),
  };
}

/** Resolves the build context `service:NAME` to that service's image. The service need not be selected to run. */
function imageOfService(
  name: string,
  refuse: (why: string) => void,
  options: ServiceContext,
  trail: readonly string[],
): BuiltImage | undefined {
  const map = mapAt(options.project, 'services')[name];
  if (trail.includes(name)) return void refuse(`the build of ${name} needs its own image`);
  const service = new Settings(map, options.findings);
  const build = isMap(map) ? buildOf(service, options, [...trail, name]) : null;
  if (build === null) return void refuse(`service:${name} must name a service with a build`);
  return { name, image: service.text('image'), build };
}

/** Converts the settings that map directly to flags of `docker build`. */
function flagsOf(build: Settings, { project, findings }: ServiceContext): string[] {
  const secrets = build.each('secrets').flatMap((secret) => {
    const source = secret.text('source') ?? '';
    const declared = new Settings(mapAt(project, 'secrets')[source], findings);
    const [file, variable] = [declared.text('file'), declared.text('environment')];
    const id = `--secret=id=${secret.text('target') ?? source}`;
    if (file !== null) return `${id},src=${pathAt(file, positionOf(declared.map, 'file'))}`;
    if (variable !== null) return `${id},env=${variable}`;
    findings.refuse(
      positionOf(secret.map, 'source'),
      `secrets has no file or variable for ${JSON.stringify(source)}`,
    );
    return [];
  });
  const sshKeys = build.within('ssh').map;
  return [
    ...build.texts('network').map((network) => `--network=${network}`),
    ...build.texts('shm_size').map((size) => `--shm-size=${size}`),
    ...build.texts('extra_hosts').map((entry) => `--add-host=${entry.replace('=', ':')}`),
    ...Object.entries(build.record('ssh')).map(([id, path]) =>
      path ? `--ssh=${id}=${pathAt(path, positionOf(sshKeys, id))}` : `--ssh=${id}`,
    ),
    ...secrets,
    ...(isTrue(build.map.no_cache) ? ['--no-cache'] : []),
    ...(isTrue(build.map.pull) ? ['--pull'] : []),
  ];
}
