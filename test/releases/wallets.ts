import type { Scenario } from './fence/scenarios.ts';

/** The tests in a release's `wallet.test.mjs`, with the installed programs on which their fingerprints depend. */
export const WALLETS: Readonly<Record<string, Pick<Scenario, 'installed'>>> = {
  files: {},
  postgres: { installed: ['postgres'] },
  redis: { installed: ['redis-server'] },
};
