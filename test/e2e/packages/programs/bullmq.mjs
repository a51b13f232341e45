import { setTimeout } from 'node:timers/promises';
import { Worker } from 'bullmq';

const connection = { host: 'redis', maxRetriesPerRequest: null };
const options = { connection, lockDuration: 5000, stalledInterval: 5000, maxStalledCount: 10 };
new Worker('orders', () => setTimeout(300), options).on('error', () => {});
