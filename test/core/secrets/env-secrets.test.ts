import { expect, test } from 'vitest';
import { secretsIn } from '../../../src/core/secrets/env-secrets.ts';
import { Redactor, withSecrets } from '../../../src/core/secrets/redactor.ts';

const redactorOf = (text: string) => new Redactor(withSecrets({}, secretsIn(text)));

test.each([
  ['export MAIL_API_KEY="k-9f8e7d6c" # production\r\n', 'k-9f8e7d6c'],
  ['\ufeffDB_PASSWORD=swordfish', 'swordfish'],
  ['DB_PASSWORD=ab#cdefgh', 'ab#cdefgh'],
  ['DB_PASSWORD=pa$$word', 'pa$word'],
  ['PW=swordfish\nDB=postgres://app:$PW@db/app', 'swordfish'],
  ['SIGNING_KEY="first-line-1\nsecond-line-2"', 'first-line-1\nsecond-line-2'],
  ['STRIPE=live_4eC39HqLyjWDarjtT1', 'live_4eC39HqLyjWDarjtT1'],
  ['HOOK_URL=https://chat.test/services/a1b2c3d4e5f6g7', 'a1b2c3d4e5f6g7'],
  ['HOOK_URL=https://chat.test/services/QwErTyUiOpAsDfGhJk', 'QwErTyUiOpAsDfGhJk'],
  ['TOKEN=first-1\nTOKEN=second-2', 'first-1'],
])('%j has the secret %j', (text, secret) => {
  const redacted = redactorOf(text).redactReversibly(secret);
  expect(redacted).toMatch(/^<secret:[\w.]+>$/);
  expect(redactorOf(text).restore(redacted)).toBe(secret);
});

test.each([
  'API_URL=http://localhost:3000/api/v1',
  'SESSION_STORE=database',
  'SESSION_COOKIE_NAME=shop_session_v2',
  'DB_NAME=orders\nDB_PASSWORD=orders',
  'DATABASE_URL=postgres://orders:orders@db/orders',
  'API_KEY=',
])('%j has no secret', (text) => {
  expect(secretsIn(text)).toEqual([]);
});
