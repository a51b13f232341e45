/** The names of the canvas's colours. Their values are CSS variables, so that only the style sheet distinguishes light from dark. */
const COLOUR_NAMES = [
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

export type Palette = Readonly<Record<(typeof COLOUR_NAMES)[number], string>>;

export const FONT = '"Inter", system-ui, -apple-system, "Segoe UI", "Liberation Sans", sans-serif';

export function readInk(): Palette {
  const style = getComputedStyle(document.documentElement);
  return Object.fromEntries(
    COLOUR_NAMES.map((name) => [name, style.getPropertyValue(`--${name}`).trim()]),
  ) as Palette;
}
