import { system as stopping } from './stopping-server.mjs';

export const system = {
  ...stopping,
  deploy: (options) => ({ ...stopping.deploy(options), requires: [{ binary: 'sh', package: 'dash' }] }),
};
