import { test } from 'momus/test';
import { publishAfterRejection } from './scenario.mjs';

test.each(5)('a stream survives a wrong expected sequence', () =>
  publishAfterRejection('Nats-Expected-Last-Sequence: 7'),
);
