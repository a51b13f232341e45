import { useEffect, useRef } from 'preact/hooks';
import type { Store } from '../view/store.ts';
import { type Ink, readInk } from './ink.ts';

export type Draw = (pen: CanvasRenderingContext2D, width: number, height: number, ink: Ink) => void;

interface Props extends Record<string, unknown> {
  readonly store: Store;
  readonly draw: Draw;
  /** Its name in performance measurements. */
  readonly name: string;
}

/** A canvas that fills its container, scales to the device's pixel ratio, and is redrawn at most once per frame. */
export function Canvas({ store, draw, name, ...rest }: Props) {
  const ref = useRef<HTMLCanvasElement>(null);
  useEffect(() => {
    const canvas = ref.current!;
    const pen = canvas.getContext('2d')!;
    let ink = readInk();
    let wanted = 0;
    const paint = () => {
      wanted = 0;
      const { clientWidth: width, clientHeight: height } = canvas;
      const [across, down] = [width, height].map((size) => Math.round(size * devicePixelRatio));
      if (canvas.width !== across) canvas.width = across!;
      if (canvas.height !== down) canvas.height = down!;
      pen.setTransform(devicePixelRatio, 0, 0, devicePixelRatio, 0, 0);
      pen.clearRect(0, 0, width, height);
      const start = performance.now();
      draw(pen, width, height, ink);
      performance.measure(`draw ${name}`, { start });
    };
    const ask = () => {
      wanted ||= requestAnimationFrame(paint);
    };
    const size = new ResizeObserver(ask);
    size.observe(canvas);
    const theme = new MutationObserver(() => {
      ink = readInk();
      ask();
    });
    theme.observe(document.documentElement, { attributes: true });
    const unlisten = store.listen(ask);
    paint();
    return () => {
      unlisten();
      size.disconnect();
      theme.disconnect();
      cancelAnimationFrame(wanted);
    };
  }, [draw]);
  return <canvas ref={ref} {...rest} />;
}
