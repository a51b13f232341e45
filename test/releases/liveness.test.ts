// @module-tag slow
// @module-tag gate
// A user's server module with assertions, membership and a client program, and the recovery check of 0.7.0.
import { expect, test } from 'vitest';
import { inShell } from '../cli/in-shell.ts';
import { REDIS, TRACING } from '../suite/requirements.ts';
import { IS_GATE, nightlyUnless } from '../suite/tags.ts';
import { keepWarm } from '../suite/warm-commands.ts';
import { copyOf } from './copy-of.ts';
import { describeReplay } from './describe-replay.ts';
import { momusIn } from './fence/project.ts';

keepWarm();

const RELEASE = '0.7.0';

// Membership changes: a pass, and a failed assertion.
describeReplay(RELEASE, 'primary-1', { like: 'files', ...nightlyUnless(IS_GATE) });
describeReplay(RELEASE, 'primary-2', { like: 'files' });
// An outage that is never-recovered, the same outage excused by a clock jump, and an abandoned join.
for (const seed of [3, 4, 5]) describeReplay(RELEASE, `primary-${seed}`, { like: 'files' });
// The client program is traced. The entry of Redis identifies the architecture and the C library.
describeReplay(RELEASE, 'primary-6', {
  like: 'redis',
  canRun: TRACING.isMet() && REDIS.isMet(),
  tracesNode: true,
});

// 0.8.0 has the same runs, under its stricter recovery check. CI replays the outage after a clock jump.
for (const seed of [1, 2, 3, 4, 5])
  describeReplay('0.8.0', `primary-${seed}`, { like: 'files', ...nightlyUnless(seed === 4) });

test('the saved regressions still fail', () => {
  const output = momusIn(copyOf(RELEASE), ['regress', 'primary', '--known', '--json', '--threads', '1']);
  const found = output
    .trim()
    .split('\n')
    .map((line) => JSON.parse(line).found);
  expect(found).toEqual(['still fails: disagreement', 'still fails: never-recovered']);
});

test('the findings stay known in a new campaign', async () => {
  const flags = ['--known', 'known.yaml', '--no-report', '--threads', '1'];
  const { code, text } = await inShell(copyOf(RELEASE), {}, 'campaign', 'primary.campaign.yaml', ...flags);
  expect(code, text).toBe(0);
  for (const id of ['1979afc9', '7a20bcf7']) expect(text.split('known findings not seen')[0]).toContain(id);
});
