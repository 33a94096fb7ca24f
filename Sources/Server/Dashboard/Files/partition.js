// Partitioning by hand: a line drawn across the machines puts each on the side on which its middle lies.
import { byId, el, patch } from './dom.js';

// A shorter stroke is a click.
const shortestStroke = 30;

// Calls `split` with the names on the line's one side, whenever one is drawn while the board is picking.
export function wireKnife(board, split) {
  const [stage, knife] = [byId('stage'), el('svg', { id: 'knife', 'aria-hidden': true })];
  let from = null;
  const isStroke = to => from && Math.hypot(to.x - from.x, to.y - from.y) >= shortestStroke;
  const putAway = () => {
    from = null;
    patch(knife);
  };
  stage.append(knife);
  stage.addEventListener('pointerdown', event => { from = board.picked && event; });
  addEventListener('pointermove', to => {
    if (!isStroke(to)) return;
    const { x, y } = stage.getBoundingClientRect();
    patch(knife, el('line', { x1: from.x - x, y1: from.y - y, x2: to.x - x, y2: to.y - y }));
  });
  addEventListener('pointercancel', putAway);
  addEventListener('pointerup', to => {
    const isBeyond = card => {
      const { x, y, width, height } = card.getBoundingClientRect();
      return (to.x - from.x) * (y + height / 2 - from.y) > (to.y - from.y) * (x + width / 2 - from.x);
    };
    if (board.picked && isStroke(to)) {
      split(new Set([...stage.querySelectorAll('.machine')].filter(isBeyond).map(card => card.dataset.place)));
    }
    putAway();
  });
}
