import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'momus/test';

// Ten seconds before midnight.
const options = { date: '2026-03-01T23:59:50Z' };

test.each(50)(
  'reopened for each line: the log goes on once there is room',
  options,
  async ({ host, faults }) => {
    const server = host('server');
    await Promise.all([
      server.run('ruby', 'control-service.rb'),
      faults({ for: '20 s', 'disk:kinds=enospc': ['server'] }),
    ]);

    const log = server.run(() => readFileSync('app.log', 'utf8'));
    assert.match(log, /line 59/);
  },
);
