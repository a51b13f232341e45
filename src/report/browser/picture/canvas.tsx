import { useEffect, useRef } from 'preact/hooks';
import type { Store } from '../view/store.ts';
import { type Palette, readInk } from './palette.ts';

export type Draw = (pen: CanvasRenderingContext2D, width: number, height: number, ink: Palette) => void;

interface Props extends Record<string, unknown> {
  readonly store: Store;
  readonly draw: Draw;
  /** The canvas's name in performance measurements. */
  readonly name: string;
}

/** A canvas that fills its container, scales to the device's pixel ratio, and is redrawn at most once per frame. */
export function Canvas({ store, draw, name, ...rest }: Props) {
  const ref = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const canvas = ref.current!;
    const pen = canvas.getContext('2d')!;
    let ink = readInk();
    let frameRequest = 0;
    const paint = () => {
      frameRequest = 0;
      const { clientWidth: width, clientHeight: height } = canvas;
      const [pixelWidth, pixelHeight] = [width, height].map((size) => Math.round(size * devicePixelRatio));
      if (canvas.width !== pixelWidth) canvas.width = pixelWidth!;
      if (canvas.height !== pixelHeight) canvas.height = pixelHeight!;
      pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
      pen.clearRect(0, 0, width, height);
      const start = performance.now();
      draw(pen, width, height, ink);
      performance.measure(`draw ${name}`, { start });
    };
    const requestPaint = () => {
      frameRequest ||= requestAnimationFrame(paint);
    };
    const size = new ResizeObserver(requestPaint);
    size.observe(canvas);
    const themeObserver = new MutationObserver(() => {
      ink = readInk();
      requestPaint();
    });
    themeObserver.observe(document.documentElement, { attributes: true });
    const unlisten = store.listen(requestPaint);
    paint();
    return () => {
      unlisten();
      size.disconnect();
      themeObserver.disconnect();
      cancelAnimationFrame(frameRequest);
    };
  }, [draw]);
  return <canvas ref={ref} {...rest} />;
}
