import { createHash } from 'node:crypto';
import { expect, test } from 'vitest';
import { secretsIn } from '../../../src/core/secrets/env-secrets.ts';
import { isSecret } from '../../../src/core/secrets/is-secret.ts';
import { secretMarks, withoutSecrets } from '../../../src/core/spec/secret-parameters.ts';

// The tokens are built here, so that no scanner takes this file for a leak.
const hex = (length: number) => createHash('sha512').update('made up').digest('hex').slice(0, length);
const base64 = (text: string) => Buffer.from(text).toString('base64url');
const JWT = [base64('{"alg":"HS256"}'), base64('{"sub":"ann"}'), hex(43)].join('.');

test.each([
  ['DB_PASSWORD', 'x', true],
  ['DB_PW', 'swordfish', true],
  ['PGPASS', 'swordfish', true],
  ['PASSWORD_ADMIN', 'swordfish', true],
  ['dbPassword', '123456', true],
  ['api-key', 'abc', true],
  ['GITHUB_TOKEN', 'x', true],
  ['token', 'x7Kq92mZ', true],
  ['STRIPE_KEY', 'super-secret', true],
  ['DB_URL', 'ann:word@tcp(db)/shop', true],
  ['DATABASE', 'postgres://ann:x@db/shop', true],
  ['CONNECTION', 'host=db password=x', true],
  ['BACKUP', 'https://store.test/b?sig=abc', true],
  ['HEADER', 'Bearer abcdefghij', true],
  ['user', 'app on >word +@all', true],
  ['GH', `ghp_${hex(36)}`, true],
  ['CLIENT_ID', `ghp_${'a'.repeat(36)}`, true],
  ['ACCOUNT', `AKIA${'QWERTYUIOPASDFGH'}`, true],
  ['SERVICE', JWT, true],
  ['OPTIONS', `-v --login ${hex(32)}`, true],
  ['CONFIG', '{"user":"ann","password":"word"}', true],
  ['CONFIG', 'password: word', true],
  ['DATABASE', 'ann:word@tcp(db:3306)/shop', true],
  ['DATABASE', 'jdbc:oracle:thin:ann/word@db:1521/shop', true],
  ['FLAGS', '--port 1 --requirepass word', true],
  ['FLAGS', '--db-password word', true],
  ['FLAGS', '--user=root:word', true],
  ['FLAGS', '-uroot -pW0rd', true],
  ['FLAGS', '--password-file a.txt --skip-password --user=1000:1000 -p6379', false],
  ['IMAGE', `postgres:18@sha256:${hex(64)}`, false],
  ['FLAGS', '-url=http://n1 -port=80 -peers=n2', false],
  ['VOTERS', '1@n1:9093,2@n2:9093', false],
  ['SHOP_MODE', 'fast', false],
  ['PWD', '/shop', false],
  ['API_KEY', '', false],
  ['token', 'fencing', false],
  ['keys', 'a1+b2+c3', false],
  ['key', 'x', false],
  ['num_tokens', '256', false],
  ['bypass', 'cache', false],
  ['password-file', '/etc/a1.txt', false],
  ['password_encryption', 'scram-sha-256', false],
  ['use_password', 'on', false],
  ['user', 'app on nopass', false],
  ['API_URL', 'http://localhost:3000/api/v1', false],
  ['GIT_COMMIT', hex(40), false],
  ['IMAGE', `postgres@sha256:${hex(64)}`, false],
  ['SERVER', `/tmp/build-${hex(32)}/server`, false],
  ['SERVER', 'build/x86_64-v2/etcd-v3.5.21-linux-amd64', false],
  ['endpoint_snitch', 'GossipingPropertyFileSnitch', false],
  ['JAVA_OPTS', '-Xms512m -Xmx512m -XX:+UseG1GC', false],
])('%s=%s is a secret: %s', (name, value, expected) => {
  const isConcealed = (spec: object) =>
    JSON.stringify(withoutSecrets({ variables: secretMarks(spec), ...spec })).includes('<secret');
  expect({
    variable: isConcealed({ variables: { [name]: value } }),
    parameter: isConcealed({ systemParameters: { [name]: value } }),
    setting: isConcealed({ systemParameters: { settings: `size=3;${name}=${value}` } }),
    file: secretsIn(`${name}='${value}'`).length > 0,
  }).toEqual({ variable: expected, parameter: expected, setting: expected, file: expected });
});

test('the name of a project directory is stored, whatever it looks like', () => {
  expect(isSecret('(project directory)', `shop-${hex(20)}`)).toBe(false);
});
