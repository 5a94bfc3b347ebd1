import { defineService } from 'holdfast/service';
import { HoldfastError } from 'holdfast/std';

export default defineService({
  name: 'quotes',
  upstreams: ['prices'],
  http(app, { calls }) {
    app.get<{ Params: { item: string }; Querystring: { quantity?: string } }>('/:item', async (request) => {
      const { item } = request.params;
      const quantity = Number(request.query.quantity ?? 1);
      if (!Number.isInteger(quantity) || quantity < 1) {
        throw new HoldfastError('invalid_argument', 'quantity must be a positive whole number.');
      }
      // A call by name: it has a deadline, and goes to another instance when one fails.
      const response = await calls.request('prices', { path: `/${encodeURIComponent(item)}` });
      if (response.status === 404) throw new HoldfastError('not_found', `There is no ${item}.`);
      const { cents } = response.json() as { cents: number };
      return { item, quantity, cents: cents * quantity };
    });
  },
});
