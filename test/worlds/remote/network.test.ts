// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { injectOnHosts } from '../../../src/worlds/remote/faults/inject.ts';
import { remoteAt } from '../../../src/worlds/remote/reach/addresses.ts';
import { RemoteHosts } from '../../../src/worlds/remote/remote-hosts.ts';
import { newRemoteRun } from '../../../src/worlds/remote/remote-run.ts';
import { arriving, noHosts, on, sshHosts } from './ssh-hosts.ts';

if (noHosts === undefined) sshHosts(3);
const open = (addresses = ['ssh://n1', 'ssh://n2', 'ssh://n3']) =>
  RemoteHosts.open(new Map(addresses.map((url, i) => [`n${i + 1}`, remoteAt(url)])), newRemoteRun());

test.runIf(noHosts === undefined)(
  'two hosts with one address, as behind the NAT of Vagrant are refused',
  async () => {
    await expect(open(['ssh://n1', 'ssh://n2?address=10.77.0.1'])).rejects.toThrow(
      /the same (address, 10.77.0.1|machine)/,
    );
    expect(on('n1', 'ls /run/momus-hosts')).toBe('');
  },
);

test.runIf(noHosts === undefined)(
  'links are cut one way, lose packets and break, and all is undone',
  async () => {
    const own =
      'table inet own { chain input { type filter hook input priority 0; policy accept; tcp dport 1 drop; }; }';
    on('n1', `nft '${own}'`);
    const before = on('n1', 'nft list ruleset');
    const hosts = await open();
    await injectOnHosts(hosts, { kind: 'network/cut', mode: 'drop', grudge: { n1: ['n2'] } });
    expect(await Promise.all([arriving('n2', 'n1'), arriving('n1', 'n3')])).toEqual([0, 1]);
    expect(await arriving('n1', 'n2')).toBe(1);
    expect(await injectOnHosts(hosts, { kind: 'network/heal' })).toEqual({ lostToCuts: 20 });

    await injectOnHosts(hosts, { kind: 'network/shape', links: [['n2', 'n1']], policy: { loss: 0.3 } });
    const arrived = await arriving('n2', 'n1', 2_000);
    expect(arrived).toBeGreaterThan(0.6);
    expect(arrived).toBeLessThan(0.8);
    const { lostByChance } = (await injectOnHosts(hosts, {
      kind: 'network/shape',
      links: [['n2', 'n1']],
      policy: { loss: 0.1 },
    })) as { lostByChance: number };
    expect(Math.abs(lostByChance / 2_000 - 0.3)).toBeLessThan(0.1);
    expect(await injectOnHosts(hosts, { kind: 'network/heal' })).toEqual({ lostToCuts: 0 });

    await hosts.close();
    expect(on('n1', 'nft list ruleset')).toBe(before);
    expect(on('n1', 'ls /run/momus-hosts')).toBe('');
  },
);

test.runIf(noHosts === undefined)('a host whose connection breaks undoes everything by itself', async () => {
  const hosts = await open();
  await injectOnHosts(hosts, { kind: 'network/cut', mode: 'reset', grudge: { n2: ['n1', 'n3'] } });
  expect(on('n2', 'nft list tables')).toContain('momus');
  // The shell there sees no more than that its input ends.
  on('n2', 'kill -KILL $(ps -o ppid= -p $(cat /run/momus-hosts/*/keeper))');
  await expect(hosts.lost).rejects.toThrow(/^the connection to ssh:\/\/n2 was lost: /);
  await expect.poll(() => on('n2', 'nft list tables; ls /run/momus-hosts')).toBe('');
  await hosts.close();
});
