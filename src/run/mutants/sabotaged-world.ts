import type { Sabotage } from '../../core/faults/sabotage/sabotage.ts';
import { Saboteur } from '../../core/faults/sabotage/saboteur.ts';
import type { Client, Completion } from '../../core/world/client.ts';
import { MILLISECOND } from '../../core/world/nanos.ts';
import type { World } from '../../core/world/world.ts';

/** Wraps a spec test's world to sabotage its disks and clients. Returns the world unchanged if there is no sabotage. */
export function sabotagedWorld(
  world: World,
  sabotage: Sabotage | undefined,
): { readonly world: World; readonly saboteur?: Saboteur } {
  if (sabotage === undefined) return { world };
  const saboteur = new Saboteur(sabotage, () => world.now());
  const start = async () => {
    for (const node of world.nodes) saboteur.onStarting(node, world.disks);
    await world.start();
    for (const node of world.nodes) saboteur.onReady(node, world.disks);
  };
  const client = (process: number, stream?: string) =>
    sabotagedClient(world.client(process, stream), world, saboteur);
  return { world: { ...world, start, client }, saboteur };
}

function sabotagedClient(client: Client, world: World, saboteur: Saboteur): Client {
  let isOpen = false;
  return {
    open(node) {
      isOpen = true;
      return client.open(node);
    },
    close() {
      isOpen = false;
      return client.close();
    },
    invoke(operation) {
      const sabotageAction = saboteur.sabotageActionFor(operation);
      if (sabotageAction?.does === 'skip') {
        const value =
          sabotageAction.result === undefined ? operation.value : JSON.parse(sabotageAction.result);
        return new Promise((resolve) => world.after(MILLISECOND, () => resolve({ type: 'ok', value })));
      }
      const pending = client.invoke(operation);
      // Return the client's own promise if possible, because a derived one would change the order of microtasks.
      if (sabotageAction === null) {
        const remember = (completion: Completion | undefined) => {
          if (completion?.type === 'ok') saboteur.onResult(operation, completion.value);
        };
        Promise.resolve(pending).then(remember, () => {});
        return pending;
      }
      return Promise.resolve(pending).then(async (first) => {
        if (first?.type !== 'ok' || !isOpen) return first;
        const second = await client.invoke(operation);
        if (second.type === 'ok') sabotageAction.onRepeated();
        // After an indeterminate call the connection must not be used again.
        return second.type === 'info' ? second : first;
      });
    },
  };
}
