import type { Shop, ShopBarber } from '../../contracts/shop.ts';
import { t } from '../language.ts';
import { useShop } from '../shop.tsx';
import { moneyText, ratingText } from '../shop-format.ts';

export const barbersOffering = ({ barbers, services }: Shop, serviceIds: readonly number[]): ShopBarber[] =>
  barbers.filter((barber) =>
    services.every(
      ({ id, barber_ids: ids }) => !serviceIds.includes(id) || (ids?.includes(barber.id) ?? true),
    ),
  );

interface ServiceChoiceProps {
  readonly isDescribed?: boolean;
  readonly chosen: readonly number[];
  readonly choose: (ids: number[]) => void;
}

export function ServiceChoice({ chosen, choose, isDescribed }: ServiceChoiceProps) {
  const shop = useShop();
  if (shop.services.length === 0) return null;
  const services = shop.services.filter(({ id }) => barbersOffering(shop, [id]).length > 0);
  return (
    <fieldset className="options">
      <legend>{t('Services')}</legend>
      {services.map(({ id, name, description, minutes, price }) => (
        <label key={id}>
          <input
            type="checkbox"
            checked={chosen.includes(id)}
            onChange={({ target }) =>
              choose(target.checked ? [...chosen, id] : chosen.filter((each) => each !== id))
            }
          />
          <span>
            {name}{' '}
            <small>
              {t('{minutes} min', { minutes })}
              {isDescribed && description && ` · ${description}`}
            </small>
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
      <legend>{t('Barber')}</legend>
      {[{ id: undefined, name: t('Anyone'), rating: '0' }, ...barbers].map(({ id, name, rating }) => (
        <label key={id ?? 0}>
          <input type="radio" name="barber" checked={id === chosen} onChange={() => choose(id)} />
          <span>{name}</span>
          {Number(rating) > 0 && <small>★ {ratingText(rating)}</small>}
        </label>
      ))}
    </fieldset>
  );
}
