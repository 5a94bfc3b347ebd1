import type { Shop, ShopBarber } from '../../contracts/shop.ts';
import { useShop } from '../shop.tsx';
import { moneyText } from '../shop-format.ts';

export const barbersOffering = ({ barbers, services }: Shop, serviceIds: readonly number[]): ShopBarber[] =>
  barbers.filter((barber) =>
    services.every(
      ({ id, barber_ids: ids }) => !serviceIds.includes(id) || (ids?.includes(barber.id) ?? true),
    ),
  );

interface ServiceChoiceProps {
  readonly chosen: readonly number[];
  readonly choose: (ids: number[]) => void;
}

export function ServiceChoice({ chosen, choose }: ServiceChoiceProps) {
  const shop = useShop();
  if (shop.services.length === 0) return null;
  const services = shop.services.filter(({ id }) => barbersOffering(shop, [id]).length > 0);
  return (
    <fieldset className="options">
      <legend>Services</legend>
      {services.map(({ id, name, minutes, price }) => (
        <label key={id}>
          <input
            type="checkbox"
            checked={chosen.includes(id)}
            onChange={({ target }) =>
              choose(target.checked ? [...chosen, id] : chosen.filter((each) => each !== id))
            }
          />
          <span>
            {name} <small>{minutes} min</small>
          </span>
          <b>{moneyText(price)}</b>
        </label>
      ))}
    </fieldset>
  );
}

interface BarberChoiceProps {
  readonly barbers: readonly ShopBarber[];
  readonly chosen: number | undefined;
  readonly choose: (id: number | undefined) => void;
}

export function BarberChoice({ barbers, chosen, choose }: BarberChoiceProps) {
  return (
    <fieldset className="options chips">
      <legend>Barber</legend>
      {[{ id: undefined, name: 'Anyone', rating: '0' }, ...barbers].map(({ id, name, rating }) => (
        <label key={id ?? 0}>
          <input type="radio" name="barber" checked={id === chosen} onChange={() => choose(id)} />
          <span>{name}</span>
          {Number(rating) > 0 && <small>★ {rating}</small>}
        </label>
      ))}
    </fieldset>
  );
}
