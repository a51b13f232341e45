import { useMemo } from 'preact/hooks';
import type { Turn } from '../format/header.ts';
import type { Store } from '../view/store.ts';
import { Canvas, type Draw } from './canvas.tsx';
import { line, write } from './pen.ts';
import { LEFT_MARGIN, RIGHT_MARGIN } from './scene.ts';

/** The minimum number of branches for a branch point to be part of the curve. Points with fewer branches are drawn as faint dots. */
const MIN_BRANCHES = 3;

/** Shows when the failure became inevitable, and plots the share of failing branches against their start time. */
export function Shares({ store, turn }: { readonly store: Store; readonly turn: Turn }) {
  const draw = useMemo<Draw>(
    () => (pen, width, height, ink) => {
      const right = width - RIGHT_MARGIN;
      const x = (time: number) => LEFT_MARGIN + (time / store.end) * (right - LEFT_MARGIN);
      const y = (share: number) => height - 5 - share * (height - 10);
      for (const share of [0, 1]) {
        line(pen, LEFT_MARGIN, y(share), right, y(share), ink.line);
        write(pen, share === 0 ? 'none fail' : 'all fail', LEFT_MARGIN - 14, y(share), ink.soft, 10, 'right');
      }
      pen.strokeStyle = ink.proof;
      pen.fillStyle = ink.proof;
      pen.lineWidth = 1.5;
      pen.beginPath();
      const reliable = turn.shares.filter(({ runs }) => runs >= MIN_BRANCHES);
      reliable.forEach(({ at, failed, runs }, i) => {
        if (i === 0) pen.moveTo(LEFT_MARGIN, y(failed / runs));
        pen.lineTo(x(at), y(failed / runs));
      });
      pen.stroke();
      for (const { at, failed, runs } of turn.shares) {
        pen.globalAlpha = runs >= MIN_BRANCHES ? 1 : 0.3;
        pen.beginPath();
        pen.arc(x(at), y(failed / runs), 2.5, 0, 2 * Math.PI);
        pen.fill();
      }
      pen.globalAlpha = 1;
      if (turn.time !== null) line(pen, x(turn.time), 0, x(turn.time), height, ink.proof);
    },
    [store, turn],
  );
  const { time } = turn;
  return (
    <section class="turn">
      <p>
        {time === null ? (
          <b>{turn.text[0]}</b>
        ) : (
          <button type="button" class="plain" onClick={() => store.goTo(time)}>
            <b>{turn.text[0]}</b>
          </button>
        )}{' '}
        {turn.text[1]}
      </p>
      <Canvas store={store} draw={draw} name="shares" aria-hidden="true" />
    </section>
  );
}
