export { ownSettings, SERVER_PARAMETERS } from '../../../core/world/server-parameters.ts';
