// Adds `caughtUp` to the module in ../hashicorp-raft. The benchmark copies both directories into one.
import { system as base } from './kv.mjs';

const status = async (address, signal) =>
  (await fetch(`http://${address}:8080/status`, { method: 'POST', signal })).json();

async function caughtUp({ address }, { signal }) {
  const { leader } = await status(address, signal);
  if (!leader) return false;
  const goal = (await status(leader, signal)).value.index;
  return (await status(address, signal)).value.index >= goal;
}

export const system = { ...base, deploy: (options) => ({ ...base.deploy(options), caughtUp }) };
