import { system as store } from './store.mjs';

export const system = { ...store, nodeNames: ['oslo', 'lima', 'kyiv'] };
