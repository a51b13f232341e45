import { relative } from 'node:path';
import { kindOf, SHARED_DIRECTORY } from '../host/storage.ts';
import type { ComposeService, Mount } from '../project.ts';
import type { Findings } from './findings.ts';

/**
 * Lets services exchange files through a directory that several of them mount, by turning it into a shared volume. This
 * applies only to empty or missing directories: filling a volume with a source tree for every run would be too slow, so
 * there each service sees its own copy. `folder` is the project directory.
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
    const sameSource = binds.filter((other) => other.source === source);
    const users = [...new Set(sameSource.map(({ service }) => service))];
    if (
      users.length < 2 ||
      sameSource.every((other) => other.readOnly) ||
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
        `${sameSource[0]!.place}: ${users.join(' and ')} each get a copy of this directory and do not see each other's changes; a named volume is shared`,
      );
    return mount;
  };
  return services.map((service) => ({ ...service, mounts: service.mounts.map(convert) }));
}
