import assert from 'node:assert/strict';
import { existsSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { test } from 'momus/test';

const SAVES = {
  'in place': () => writeFileSync('data', 'whole', { flush: true }),
  'by a rename': () => {
    writeFileSync('data.new', 'whole', { flush: true });
    renameSync('data.new', 'data');
  },
};

for (const [name, save] of Object.entries(SAVES))
  test(name, { crashPoints: true, fileSystem: 'ext4' }, async ({ host }) => {
    const db = host('db');
    db.run(save);
    await db.losePower();
    assert.ok(db.run(() => !existsSync('data') || readFileSync('data', 'utf8') === 'whole'));
  });
