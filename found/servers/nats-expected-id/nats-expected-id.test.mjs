import { test } from 'momus/test';
import { publishAfterRejection } from './scenario.mjs';

test.each(5)('a stream survives a wrong expected message ID', () =>
  publishAfterRejection('Nats-Expected-Last-Msg-Id: other'),
);
