// @module-tag slow
// The general campaign of a user's server module with roles, a previous release and a procedure.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { momus } from '../cli/momus.ts';
import { TRACING } from '../suite/requirements.ts';
import { nightlyUnless } from '../suite/tags.ts';
import { jsonAt, keepWarm, textAt } from '../suite/warm-commands.ts';
import { copyOf, LAST_RELEASE, STORES } from './copy-of.ts';
import { shapeOf } from './shape-of.ts';

keepWarm();

// The finding of the general campaign: the procedure `move` loses data. The reduction of 0.10.0 did not finish, which changes the ID.
describe.each([
  ['0.8.0', 'ecafb630'],
  ['0.9.0', 'ecafb630'],
  ['0.10.0', '4a83b343'],
])('release %s', (release, finding) => {
  test('the finding of the general campaign is listed from its store', async () => {
    const { out } = await momus('list', 'findings', '--store', join(copyOf(release), 'general'));
    expect(out).toContain(finding);
  });

  test('the finding of the general campaign stays known in a new test', { tags: ['nightly'] }, async () => {
    const system = ['./shards.mjs', '--param', 'bug=no-restore'];
    const nemesis = [
      '--nemesis',
      'maintenance:kinds=procedure,procedures=move,interval=300ms,duration=200ms',
    ];
    const flags = ['--seed', '6', '--known', 'shards-known.yaml', '--no-report'];
    const { code, text } = await textAt(copyOf(release), 'test', ...system, ...nemesis, ...flags);
    expect({ code, text }).toEqual({ code: 0, text: expect.stringContaining(finding) });
  });

  // A later release may draw other runs and add fields, so this test omits the fields that depend on the drawn runs.
  test.runIf(TRACING.isMet())(
    'a new general campaign has the released fields in its JSON',
    { timeout: 600_000, ...nightlyUnless(release === LAST_RELEASE) },
    async () => {
      const released = JSON.parse(
        readFileSync(join(STORES, release, 'json/general.json'), 'utf8').split('\n')[0]!,
      );
      const [summary] = await jsonAt(
        copyOf(release),
        'campaign',
        './shards.mjs',
        '--seeds',
        '1',
        '--no-report',
        '--threads',
        '1',
      );
      const { kinds, sites, struck, ...fixed } = released;
      const withoutParameters = { ...fixed, spec: { ...fixed.spec, systemParameters: {} } };
      expect(shapeOf(summary)).toEqual(expect.arrayContaining(shapeOf(withoutParameters)));
      expect(summary).toMatchObject({
        kinds: {},
        struck: { 'role:shard': expect.any(Number), 'role:router': expect.any(Number) },
      });
    },
  );
});
