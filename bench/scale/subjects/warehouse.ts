import { ServedShop } from '../../../systems/barbershop/testing/served-shop.ts';
import { loadWarehouse, seedShop } from '../../barbershop/seed.ts';
import type { Subject } from '../subject.ts';

export const warehouseSubject: Subject = {
  name: "a full load of the barbershop's warehouse",
  unit: 'visits',
  sizes: [8_000, 80_000],
  async prepare(size, cleanup) {
    const shop = cleanup.use(new ServedShop());
    const headers = await seedShop(shop, size);
    return () => loadWarehouse(shop, headers);
  },
};
