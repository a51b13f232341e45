// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { killAmidFaults, LEFT, noHosts, on, sshHosts } from './ssh-hosts.ts';

const HOSTS = ['n1', 'n2'];

if (noHosts === undefined) sshHosts(HOSTS.length);

test.runIf(noHosts === undefined)(
  'a run that is killed amid faults leaves no rule, no process and no file on its hosts',
  async () => {
    await killAmidFaults(2, 'hit', HOSTS);
    for (const host of HOSTS) await expect.poll(() => on(host, LEFT)).toBe('');
  },
);
