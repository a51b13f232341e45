import { test } from 'momus/test';
import { crashWithStaleNode } from './scenario.mjs';

test.each(3)('a commit survives a crash of all nodes if the last node has missed it', () =>
  crashWithStaleNode({ stale: 'c' }),
);
