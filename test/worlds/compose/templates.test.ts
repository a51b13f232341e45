// @module-tag slow
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { whyNoVirtualTime } from '../../../src/worlds/traced/support.ts';
import { momus } from '../../cli/momus.ts';
import { GCC } from '../../suite/requirements.ts';
import { keepProjects, project } from '../node/project.ts';
import { loadBox } from './box.ts';

keepProjects();

const can = (await whyNoVirtualTime()) === undefined && GCC.isMet();

const IMAGE = 'momus-test-suite:1';
const DIRECTORY = 'opt/antithesis/test/v1';

const SUITE = {
  entrypoint: `#!/bin/bash
[ -e /set-up ] || sleep 20
: >/set-up
echo '{"antithesis_setup": {"status": "complete", "details": null}}' >>"$ANTITHESIS_OUTPUT_DIR/sdk.jsonl"
exec sleep 10000`,
  [`${DIRECTORY}/numbers/first_prepare`]: '#!/bin/bash\n[ -e /set-up ] && mkdir /seen',
  [`${DIRECTORY}/numbers/helper_next`]:
    '#!/bin/bash\nread -r -t 2 number </dev/tcp/server/80 && echo "$number"',
  [`${DIRECTORY}/numbers/parallel_driver_take`]: `#!/bin/bash
number=$(/${DIRECTORY}/numbers/helper_next) || exit 0
mkdir "/seen/$number"`,
  [`${DIRECTORY}/numbers/eventually_respond`]: `#!/bin/bash\nsleep 3; /${DIRECTORY}/numbers/helper_next`,
  [`${DIRECTORY}/quiet/singleton_driver_recover`]: `#!/bin/bash
for round in 1 2; do
  sleep 4
  "$ANTITHESIS_STOP_FAULTS" 4
  for attempt in 1 2 3; do sleep 1; /${DIRECTORY}/numbers/helper_next || exit; done
done`,
};

/** A project whose server saves every `every`th number. */
async function stack(every: number) {
  await loadBox(IMAGE, SUITE);
  const folder = project({
    'compose.yaml': `services:
  server: { image: "${IMAGE}", command: counter ${every}, tmpfs: /opt/antithesis }
  client: { image: "${IMAGE}", command: /entrypoint }
`,
  });
  const run = async (...argv: string[]) => {
    const { code, out, err } = await momus(...argv, '--store', join(folder, '.momus'));
    return { code, text: `${out}\n${err}` };
  };
  return { folder, run, file: join(folder, 'compose.test.mjs') };
}

test.runIf(can)('the generated test runs the templates, finds a planted bug, and replays it', async () => {
  const { folder, run, file } = await stack(50);
  await momus('init', join(folder, 'compose.yaml'));
  const generated = readFileSync(file, 'utf8');
  expect(generated).toContain('templates: {');
  // A shorter run, with a kill every second.
  writeFileSync(
    file,
    generated.replace(
      /templates: .*/,
      "templates: { name: 'numbers', for: '6 s', faults: { 'kill:interval=1s,duration=300ms': true } },",
    ),
  );
  const found = await run('test', file, '--seed', '1');
  expect(found.text).toMatch(/"numbers\/parallel_driver_take exits with code 0" did not hold.*File exists/s);
  const [, id = ''] = /momus replay (\S+)/.exec(found.text) ?? [];
  const replayed = await run('replay', id);
  expect(replayed.code).toBe(1);
  expect(replayed.text).toContain('✓ the same run');
});

test.runIf(can)('a correct server passes both templates, and quiet periods have no faults', async () => {
  const { run, file } = await stack(1);
  writeFileSync(
    file,
    `import { test } from 'momus/test';
const faults = { 'kill:interval=1s': true, 'partition:interval=1s': true };
test('quiet', ({ compose }) => compose('compose.yaml', { templates: { name: 'quiet', faults } }));
test('numbers', async ({ compose }) => {
  const templates = { name: 'numbers', for: '8 s', faults: { 'kill:interval=1s': ['client', 'server'] } };
  await (await compose('compose.yaml', { templates })).client.ready();
});`,
  );
  const { code, text } = await run('test', file, '--seed', '1');
  expect(code, text).toBe(0);
  expect(text).not.toMatch(/never checked|injected no/);
});
