// @module-tag slow
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../histories/temporary.ts';
import { keepThreads } from './keep-threads.ts';
import { momusWithPages } from './momus.ts';

keepThreads();

const temporary = temporaryFolder();

const NIGHTLY = `
systems:
  - { system: raft, bugs: [stale-leader-read] }
  - { system: paxos, bugs: [keeps-own-value] }
timeLimit: 8s
settle: 2s
seeds: 6..7
`;

test('each finding of a campaign gets one page', async () => {
  const file = temporary('nightly.yaml');
  writeFileSync(file, NIGHTLY);
  const store = temporary('store');
  const { out } = await momusWithPages('campaign', file, '--store', store, '--threads', '1');
  const pages = [...out.matchAll(/^ {4}report {2}(.*)$/gm)].map(([, page]) => page!);
  expect(pages).toHaveLength(2);
  const ofBoth = ['raft-stale-leader-read', 'paxos-keeps-own-value'].map((name) =>
    expect.stringContaining(join(store, 'runs', name)),
  );
  expect(pages).toEqual(expect.arrayContaining(ofBoth));
  for (const page of pages) expect(existsSync(page)).toBe(true);
}, 300_000);
