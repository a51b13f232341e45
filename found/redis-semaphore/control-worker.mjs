import { Redis } from 'ioredis';
import { record, sleep } from 'momus/test';
import { Mutex } from './patched.mjs';

const redis = new Redis('redis://redis').on('error', () => {});
const options = { lockTimeout: 5000, acquireTimeout: Infinity, retryInterval: 100, onLockLost() {} };
for (;;) {
  const mutex = new Mutex(redis, 'printer', options);
  await mutex.acquire();
  await record('acquire', null, () => {});
  for (let page = 1; page <= 100 && mutex.isAcquired; page++) await sleep('100 ms');
  await record('release', null, () => {});
  await mutex.release();
}
