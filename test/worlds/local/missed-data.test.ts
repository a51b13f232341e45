// @module-tag slow
// @module-tag serial
import { expect, test } from 'vitest';
import { blindSpotsOf, withUnverified } from '../../../src/core/spec/blind-spots.ts';
import { whyNoFuseDisks } from '../../../src/worlds/local/disk/support.ts';
import { whyNoLinuxWorld } from '../../../src/worlds/local/support.ts';
import { keyValueSystem } from '../node/servers/key-value.ts';
import { count, REAL, realRun } from './real-run.ts';

/** The server keeps its data in `directory`, and a log of messages in its data directory, which its start script prints. */
async function outcomeWith(directory: 'data' | 'home') {
  const system = keyValueSystem({
    onWrite: "fs.fsyncSync(file); fs.appendFileSync(process.env.MESSAGES, 'a write')",
    more: `keepsSetUp: true, startsWithin: 60e9, processes: (node) => [{
      name: 'server',
      command: ['sh', '-c', ': >> $MESSAGES; sync $MESSAGES $(dirname $MESSAGES); tail -n 1 $MESSAGES; exec node $0', fileURLToPath(new URL('server.cjs', import.meta.url))],
      env: { DATA: node.${directory}, MESSAGES: node.data + '/messages' },
    }],`,
  });
  const { outcome } = await realRun(system, 'disk:kinds=lose-unsynced,interval=500ms,duration=100ms', {
    recovery: 0,
    enough: (events) => count(events, { f: 'disk/lose-unsynced', type: 'info' }) > 0,
  });
  return outcome;
}

test.runIf((whyNoLinuxWorld() ?? whyNoFuseDisks()) === undefined)(
  'a test is unknown if its power losses cannot reach the data',
  { ...REAL, tags: ['needs-tun', 'needs-fuse'] },
  async () => {
    const missed = withUnverified(await outcomeWith('home'));
    const namesIn = ({ verdicts }: typeof missed) => blindSpotsOf(verdicts).map(({ name }) => name);
    expect(missed.verdicts.at(-1)).toMatchObject({
      valid: 'unknown',
      reason: expect.stringContaining('ineffective-fault:power-loss'),
    });
    expect(namesIn(await outcomeWith('data'))).not.toContain('ineffective-fault:power-loss');
  },
);
