import { expect, test } from 'vitest';
import { isLater } from '../../src/systems/algorithms/shared/timestamp.ts';
import { Versions } from '../../src/systems/algorithms/shared/versions.ts';

/** A replica with `count` keys, of which every `step`th has a second version. */
function replica(count: number, step: number): Versions {
  const versions = new Versions();
  for (let i = 0; i < count; i++) versions.keep({ key: `x${i}`, value: i, ts: { n: 1, writer: 'n1' } });
  for (let i = 0; i < count; i += step) versions.keep({ key: `x${i}`, value: i, ts: { n: 2, writer: 'n2' } });
  return versions;
}

test.each([
  [3, 1, 200, 7],
  [200, 7, 3, 1],
  [200, 7, 200, 7],
  [200, 7, 190, 50],
])(
  'digests of %i keys (step %i) and %i keys (step %i) give the versions that a full scan gives',
  (...sizes) => {
    const [local, remote] = [replica(sizes[0], sizes[1]), replica(sizes[2], sizes[3])];
    local.forget('x0');
    remote.forget('x1');
    const later = local.all().filter(({ key, ts }) => isLater(ts, remote.get(key).ts));
    expect(local.laterThan(remote.stamps())).toEqual(later);
  },
);
