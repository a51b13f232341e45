// @module-tag slow
import { mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { volumesAfterStart } from '../../../src/worlds/hosts/virtual-time/composed/volumes-after-start.ts';
import { DEFAULT_START_DATE } from '../../../src/worlds/node/machine/host.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { smallRoot } from '../traced/small-root.ts';

const can = (await whyNoVirtualTime()) === undefined;

const folder = mkdtempSync(join(tmpdir(), 'volumes-'));
const image = smallRoot(join(folder, 'image'), {}, ['bash']);
const settings = join(folder, 'settings');
writeFileSync(settings, 'as they were\n');

/** Has a service make its volume at /data, which its image declares, with a file of the user's at /settings. Gives the content of the volume later, and what the first start has printed. */
function madeBy(script: string, stopSignal = 15) {
  const volume = { target: '/data', source: null, kind: 'disk', readOnly: false } as const;
  const service = { name: 'db', hostname: 'db', ports: [], restart: 'never' };
  const { root, output } = volumesAfterStart({
    name: 'db',
    root: { ...image, mounts: [volume, { ...volume, target: '/settings', source: settings }] },
    surroundings: { env: {}, user: '', folder: '/' },
    machines: ['test', 'db', 'api'],
    names: new Map(),
    date: DEFAULT_START_DATE,
    planned: {
      ...{ isJob: false, isAwaited: false, hostsEntries: [], unreachableHosts: [], published: [] },
      container: {
        ...{ service, command: ['bash', '-c', `${script}\ntrap 'exit 0' TERM; sleep 1000 & wait`] },
        ...{ dataFolders: ['/data'], health: null, exposed: [], mounts: [], postStart: [], stopSignal },
      } as never,
    },
  });
  const source = root.mounts.find(({ target }) => target === '/data')!.source;
  const state = source === null ? null : readFileSync(join(source, 'state'), 'utf8');
  return { state, printed: output.map(([, text]) => text).join('') };
}

test.runIf(can)('a database begins with the volume that its first start has made', () => {
  const script = 'mkdir -p /data; echo new >> /data/state; echo $SECONDS made';
  const first = madeBy(script);
  expect(first).toEqual({ state: 'new\n', printed: '0 made\n' });
  expect(madeBy(script)).toEqual(first);
});

test.runIf(can).each([
  ['that asks another service', 'echo hello > /dev/tcp/api/80'],
  ['that changes a file of the user', 'echo others > /settings'],
  ['that fails', 'exit 1'],
])('a service %s at its first start begins with an empty volume', (_, act) => {
  expect(madeBy(`mkdir -p /data; echo new > /data/state; ${act}`)).toEqual({ state: null, printed: '' });
});

test.runIf(can)('the first start ends with the stop signal of the service', () => {
  expect(madeBy("mkdir -p /data; trap 'echo saved > /data/state; exit 0' USR1", 10).state).toBe('saved\n');
});
