// The template's `anytime_` command never exits, so it is still running when the `eventually_` command is due.
import fs from 'node:fs';
import { test } from 'momus/test';

const SETUP_COMPLETE = '{"antithesis_setup":{"status":"complete","details":null}}\n';

test('template', async ({ compose, host, record }) => {
  await host('box').run(async () => fs.appendFileSync('/dev/momus', SETUP_COMPLETE));
  await compose('template.yaml', { templates: { for: '100 ms', faults: {} } });
  await fetch('http://client:8080/');
  const exists = () => host('client').run('/probe', 'exists', '/data/file');
  await record('exists', null, () => exists().then(Boolean, () => false));
});
