// @module-tag slow
import { writeFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { compiled } from '../../cli/compiled.ts';
import { temporaryFolder } from '../../histories/temporary.ts';
import { keptFiles, linesOf, runsOf } from './stored-campaign.ts';

const temporary = temporaryFolder();

/** Processes of their own take their time on a busy machine (ms). */
const SLOW = 240_000;

const CAMPAIGN = `
systems: [paxos, { system: paxos, bugs: [accepts-lower-ballot] }]
timeLimit: 1s
recovery: 0
settle: 1s
nodes: 3
concurrency: 3
rate: 50
seeds: 1..20
`;

test(
  'SIGKILL loses no failing run and counts none twice',
  async () => {
    const file = temporary('c.yaml');
    writeFileSync(file, CAMPAIGN);
    const [killed, whole] = [temporary('killed'), temporary('whole')];

    const running = compiled('campaign', file, '--store', killed, '--threads', '1');
    while (linesOf(killed).length < 9) await new Promise((resolve) => setTimeout(resolve, 1));
    running.kill('SIGKILL');
    await running;
    const before = linesOf(killed).length;
    const { stdout } = await compiled('campaign', file, '--store', killed, '--threads', '1');
    if (before < 40) expect(stdout).toContain(`resuming after ${before} runs`);
    await compiled('campaign', file, '--store', whole, '--threads', '1');
    expect(linesOf(killed)).toHaveLength(40);
    expect(runsOf(killed)).toEqual(runsOf(whole));
    expect(keptFiles(killed)).toEqual(keptFiles(whole));
    expect(Object.keys(keptFiles(whole)).length).toBeGreaterThan(10);
  },
  SLOW,
);
