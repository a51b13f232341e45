export { inputsOf as portableInputsOf } from './run-inputs.ts';
