import { test } from 'momus/test';
import { updateConsumer } from './scenario.mjs';

test.each(5)('an update after a restart returns the new configuration', () =>
  updateConsumer({ restarts: true }),
);
