/** Colours of the canvas. They come from the style sheet, which alone distinguishes light from dark. */
const NAMES = [
  'paper',
  'ink',
  'soft',
  'faint',
  'line',
  'proof',
  'proof-soft',
  'ok',
  'ok-soft',
  'fail',
  'info',
  'fault',
  'fault-soft',
  'fault-line',
  'pick',
  'wire',
  'lead',
] as const;

export type Ink = Readonly<Record<(typeof NAMES)[number], string>>;

export const FONT = '"Inter", system-ui, -apple-system, "Segoe UI", "Liberation Sans", sans-serif';

export function readInk(): Ink {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(NAMES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()])) as Ink;
}
