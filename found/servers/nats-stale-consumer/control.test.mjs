import { test } from 'momus/test';
import { updateConsumer } from './scenario.mjs';

test.each(5)('an update returns the new configuration', () => updateConsumer({ restarts: false }));
