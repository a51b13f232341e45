import { readFileSync } from 'node:fs';
import { afterEach, expect, test, vi } from 'vitest';
import { loadLibc } from '../../../../src/worlds/local/libc.ts';
import { admitOnlyRoot } from '../../../../src/worlds/local/network/owner-filter.ts';

afterEach(() => vi.unstubAllEnvs());

const hasOtherAccounts =
  process.platform === 'linux' && !/^\s*0\s+\d+\s+1\s*$/.test(readFileSync('/proc/self/uid_map', 'utf8'));

test.runIf(hasOtherAccounts)(
  'a filter that the kernel denies is an error, unless other accounts are allowed',
  async () => {
    const libc = { ...(await loadLibc()), ioctl: () => -1 };
    expect(() => admitOnlyRoot(-1, libc)).toThrow(/denies the bpf\(2\) filter.*MOMUS_OTHER_ACCOUNTS=allow/);
    vi.stubEnv('MOMUS_OTHER_ACCOUNTS', 'allow');
    expect(() => admitOnlyRoot(-1, libc)).not.toThrow();
  },
);
