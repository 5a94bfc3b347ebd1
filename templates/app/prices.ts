import { defineService } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';

const prices = new Map([
  ['tea', 250],
  ['coffee', 320],
]);

export default defineService({
  name: 'prices',
  http(app) {
    app.get<{ Params: { item: string } }>('/:item', ({ params: { item } }) => {
      const cents = prices.get(item);
      if (cents === undefined) throw new HoldfastError('not_found', `There is no ${item}.`);
      return { cents };
    });
  },
});
