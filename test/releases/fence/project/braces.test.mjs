import { test } from 'momus/test';

test('braces', async ({ compose, host, record }) => {
  await compose('braces.yaml', { env: { FILE: '/data/file' } });
  await fetch('http://api:8080/');
  const exists = () => host('api').run('/probe', 'exists', '/data/file');
  await record('exists', null, () => exists().then(Boolean, () => false));
});
