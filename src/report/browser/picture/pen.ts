import { FONT, type Palette } from './palette.ts';

type Pen = CanvasRenderingContext2D;

export function write(
  pen: Pen,
  text: string,
  x: number,
  y: number,
  ink: string,
  size = 11,
  align: CanvasTextAlign = 'left',
  weight = 400,
): void {
  pen.font = `${weight} ${size}px ${FONT}`;
  pen.fillStyle = ink;
  pen.textAlign = align;
  pen.textBaseline = 'middle';
  pen.fillText(text, x, y);
}

/** Writes text over other drawings, with an outline in the background colour to keep it readable. */
export function writeAbove(
  pen: Pen,
  paper: string,
  ...args: Parameters<typeof write> extends [Pen, ...infer R] ? R : never
): void {
  const [text, x, y, , size = 11, align = 'left', weight = 400] = args;
  pen.font = `${weight} ${size}px ${FONT}`;
  pen.textAlign = align;
  pen.textBaseline = 'middle';
  pen.strokeStyle = paper;
  pen.lineWidth = 4;
  pen.lineJoin = 'round';
  pen.strokeText(text, x, y);
  write(pen, ...args);
}

export function widthOf(pen: Pen, text: string, size = 11, weight = 400): number {
  pen.font = `${weight} ${size}px ${FONT}`;
  return pen.measureText(text).width;
}

/** Fits text into a width by cutting its beginning: `…eu-central-8`. */
export function fittedEnd(pen: Pen, text: string, width: number, size = 11, weight = 400): string {
  if (widthOf(pen, text, size, weight) <= width) return text;
  // No character is narrower than a pixel, so at most `width` characters fit. Starting there avoids measuring a long name many times.
  let from = Math.max(1, text.length - Math.ceil(width));
  while (from < text.length && widthOf(pen, `…${text.slice(from)}`, size, weight) > width) from++;
  return `…${text.slice(from)}`;
}

/** Truncates text to a width with an ellipsis. Returns an empty string if not even a few characters fit. */
export function truncateToWidth(pen: Pen, text: string, width: number, size = 11, weight = 400): string {
  if (width < 18) return '';
  const full = widthOf(pen, text, size, weight);
  if (full <= width) return text;
  let keep = Math.floor((text.length * width) / full);
  while (keep > 2 && widthOf(pen, `${text.slice(0, keep)}…`, size, weight) > width) keep--;
  return keep > 2 ? `${text.slice(0, keep)}…` : '';
}

export function line(pen: Pen, x0: number, y0: number, x1: number, y1: number, ink: string, width = 1): void {
  pen.strokeStyle = ink;
  pen.lineWidth = width;
  pen.beginPath();
  pen.moveTo(x0, y0);
  pen.lineTo(x1, y1);
  pen.stroke();
}

export function pill(
  pen: Pen,
  x: number,
  y: number,
  width: number,
  height: number,
  fill: string,
  stroke?: string,
  radius = 3,
): void {
  pen.beginPath();
  const wide = Math.max(0, width);
  pen.roundRect(x, y, wide, height, Math.min(radius, wide / 2));
  pen.fillStyle = fill;
  pen.fill();
  if (stroke === undefined) return;
  pen.strokeStyle = stroke;
  pen.lineWidth = 1.5;
  pen.stroke();
}

export function arrowHead(
  pen: Pen,
  x0: number,
  y0: number,
  x1: number,
  y1: number,
  ink: string,
  size = 6,
): void {
  const angle = Math.atan2(y1 - y0, x1 - x0);
  pen.fillStyle = ink;
  pen.beginPath();
  pen.moveTo(x1, y1);
  pen.lineTo(x1 - size * Math.cos(angle - 0.42), y1 - size * Math.sin(angle - 0.42));
  pen.lineTo(x1 - size * Math.cos(angle + 0.42), y1 - size * Math.sin(angle + 0.42));
  pen.fill();
}

/** Draws the numbered badge that identifies an operation in both the text and the picture. */
export function badge(pen: Pen, number: string, x: number, y: number, ink: string, paper: string): void {
  const width = Math.max(17, widthOf(pen, number, 11, 700) + 9);
  pill(pen, x - width / 2, y - 8.5, width, 17, ink, paper, 9);
  write(pen, number, x, y + 0.5, paper, 11, 'center', 700);
}

export function cross(pen: Pen, x: number, y: number, arm: number, ink: string, width = 1.5): void {
  line(pen, x - arm, y - arm, x + arm, y + arm, ink, width);
  line(pen, x - arm, y + arm, x + arm, y - arm, ink, width);
}

/** Draws a hatched box, for periods in which a node was down. */
export function hatch(
  pen: Pen,
  x: number,
  y: number,
  width: number,
  height: number,
  { paper, faint }: Pick<Palette, 'paper' | 'faint'>,
): void {
  pen.save();
  pen.beginPath();
  pen.rect(x, y, width, height);
  pen.fillStyle = paper;
  pen.fill();
  pen.clip();
  pen.strokeStyle = faint;
  pen.lineWidth = 1;
  pen.beginPath();
  for (let at = x - (x % 7) - height; at < x + width; at += 7) {
    pen.moveTo(at, y + height);
    pen.lineTo(at + height, y);
  }
  pen.stroke();
  pen.restore();
}
