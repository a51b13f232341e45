import { test } from 'momus/test';
import { installSnapshotThenLosePower } from './scenario.mjs';

test.each(10)('a member keeps an installed snapshot through a power loss', () =>
  installSnapshotThenLosePower({ syncsDisk: false }),
);
