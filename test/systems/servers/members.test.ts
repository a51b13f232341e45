// @module-tag slow
// @module-tag serial
import { describe, expect, test } from 'vitest';
import type { Op } from '../../../histories/op.ts';
import { SECOND } from '../../../src/core/world/nanos.ts';
import { findProgram } from '../../../src/worlds/local/programs/search-path.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { REAL, realRun } from '../../worlds/local/real-run.ts';
import { runServers } from '../../worlds/node/servers/run-servers.ts';

const unsupported = whyNoLinuxWorld();
const inVirtual = (await whyNoVirtualTime()) === undefined;
const lacks = (program: string) => findProgram(program) === null;

/** Whether clients were served after a node had left and joined again. */
function goesOn(events: readonly Op[]): boolean {
  const left = events.findIndex(({ f }) => f === 'members/left');
  const joined = events.findIndex(({ f }, i) => i > left && f === 'members/joined');
  return left >= 0 && joined >= 0 && events.findLastIndex(({ type }) => type === 'ok') > joined;
}

describe.skipIf(unsupported !== undefined)(
  `a cluster that nodes leave and join again (${unsupported ?? 'as root'})`,
  { tags: ['needs-tun'] },
  () => {
    test.skipIf(lacks('etcd'))('goes on and keeps its guarantee', REAL, async () => {
      const { outcome, events } = await realRun('etcd', 'membership:targets=one+leader', {
        enough: goesOn,
      });
      expect(outcome.valid).toBe(true);
      expect(goesOn(events)).toBe(true);
    });

    test.skipIf(lacks('redis-server'))('is refused where its members are fixed', async () => {
      await expect(realRun('redis-sentinel', 'membership')).rejects.toThrow(
        "nemesis membership uses members/leave, which the linux world can't do: the nodes of this system neither join nor leave",
      );
    });
  },
);

test.skipIf(!inVirtual || lacks('etcd'))(
  'etcd keeps its promise in virtual time, too, while nodes leave and join again',
  REAL,
  async () => {
    const { outcome, noticed } = await runServers('etcd', 'membership:interval=6s,duration=1s', {
      ...{ world: 'virtual', nodes: 3, rate: 10, timeLimit: 8 * SECOND },
    });
    expect(outcome.valid).toBe(true);
    const left = noticed.filter(({ f }) => f === 'members/left').map(({ node }) => node);
    expect(left).not.toEqual([]);
    expect(noticed.filter(({ f }) => f === 'members/joined').map(({ node }) => node)).toEqual(left);
  },
);
