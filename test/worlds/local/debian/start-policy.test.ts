// @module-tag slow
// @module-tag serial
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { forbidStarts, INSTALLING } from '../../../../src/worlds/local/debian/start-policy.ts';
import { temporaryFolder } from '../../../histories/temporary.ts';

const temporary = temporaryFolder();

function policyIn(name: string): string {
  mkdirSync(temporary(name));
  return join(temporary(name), 'policy-rc.d');
}

/** What a policy answers to `invoke-rc.d` or `deb-systemd-invoke` (104 and 0: yes; 101: no). */
function ask(policy: string, service: string, installing?: string): number | null {
  const { [INSTALLING]: _, ...plain } = process.env;
  const env = installing === undefined ? plain : { ...plain, [INSTALLING]: installing };
  return spawnSync(policy, [service, 'start'], { env }).status;
}

describe('while Momus installs packages', () => {
  test('their servers are not started, and what ran before may be restarted', () => {
    const policy = policyIn('fresh');
    const permitStarts = forbidStarts(policy);
    expect(ask(policy, 'etcd', '')).toBe(101);
    expect(ask(policy, 'etcd.service', 'redis-server cron')).toBe(101);
    expect(ask(policy, 'redis-server', 'redis-server cron')).toBe(104);
    expect(ask(policy, 'redis-server.service', 'redis-server cron')).toBe(104);
    permitStarts();
    expect(readdirSync(dirname(policy))).toEqual([]);
  });

  test("others are answered by the machine's own policy, which comes back", () => {
    const policy = policyIn('own');
    const own = '#!/bin/sh\n[ "$1" = mail ] && exit 101\nexit 0\n';
    writeFileSync(policy, own, { mode: 0o755 });
    const permitStarts = forbidStarts(policy);
    expect([ask(policy, 'mail'), ask(policy, 'etcd')]).toEqual([101, 0]);
    expect([ask(policy, 'mail', 'mail etcd'), ask(policy, 'etcd', '')]).toEqual([101, 101]);
    permitStarts();
    expect(readFileSync(policy, 'utf8')).toBe(own);
    expect(readdirSync(dirname(policy))).toEqual(['policy-rc.d']);
  });

  test('one that was killed does others no harm, and the next puts things right', () => {
    const policy = policyIn('killed');
    writeFileSync(policy, '#!/bin/sh\nexit 0\n', { mode: 0o755 });
    forbidStarts(policy);
    expect(ask(policy, 'etcd')).toBe(0);
    forbidStarts(policy)();
    expect(readFileSync(policy, 'utf8')).toBe('#!/bin/sh\nexit 0\n');
  });

  test('a policy that a package brings meanwhile stays', () => {
    const policy = policyIn('package');
    const permitStarts = forbidStarts(policy);
    writeFileSync(policy, '#!/bin/sh\nexit 104\n');
    permitStarts();
    expect(existsSync(policy)).toBe(true);
  });
});
