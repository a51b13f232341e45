import { workerData } from 'node:worker_threads';
import { runSwitch, type SwitchTask } from './switch-loop.ts';

// Worker thread of the network switch (`Switch`).
await runSwitch(workerData as SwitchTask);
