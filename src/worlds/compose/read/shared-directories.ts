import { relative } from 'node:path';
import { kindOf, SHARED_DIRECTORY } from '../host/storage.ts';
import type { ComposeService, Mount } from '../project.ts';
import type { Findings } from './findings.ts';

/**
 * Lets services exchange files through a directory that several of them mount. An empty or missing directory becomes a shared volume. Each service gets
 * its own copy of any other directory, because copying a source tree for every run would be too slow. `folder`: the project directory.
 */
export function withSharedDirectories(
  services: readonly ComposeService[],
  folder: string,
  findings: Findings,
): readonly ComposeService[] {
  const binds = services.flatMap(({ name, mounts }) =>
    mounts.flatMap((mount) => (mount.type === 'bind' ? [{ ...mount, service: name }] : [])),
  );
  const convert = (mount: Mount): Mount => {
    if (mount.type !== 'bind') return mount;
    const { source, target, place, readOnly } = mount;
    const same = binds.filter((other) => other.source === source);
    const users = [...new Set(same.map(({ service }) => service))];
    if (
      users.length < 2 ||
      same.every((other) => other.readOnly) ||
      /^\/(proc|sys|dev|run)(\/|$)/.test(source)
    )
      return mount;
    if (kindOf(source) === 'empty') {
      const name = `${SHARED_DIRECTORY}${encodeURIComponent(relative(folder, source))}`;
      return { type: 'volume', name, subpath: '', noCopy: true, target, place, readOnly };
    }
    if (kindOf(source) === 'folder')
      findings.warn(
        undefined,
        `${same[0]!.place}: ${users.join(' and ')} each get a copy of this directory and do not see each other's changes; a named volume is shared`,
      );
    return mount;
  };
  return services.map((service) => ({ ...service, mounts: service.mounts.map(convert) }));
}
