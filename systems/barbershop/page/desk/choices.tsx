import { t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';
import { barbersOffering, durationText, priceText, termsAmong, totalOf } from '../shop/terms.ts';

interface ServiceChoiceProps {
  /** Without it, each service shows the range of its barbers' terms. */
  readonly barberId?: number;
  readonly chosen: readonly number[];
  readonly choose: (ids: number[]) => void;
}

/** The short list of services in the forms of staff. */
export function ServiceChoice({ chosen, choose, barberId }: ServiceChoiceProps) {
  const shop = useShop();
  if (shop.services.length === 0) return null;
  const services = shop.services
    .filter((service) => barbersOffering(shop.barbers, [service]).length > 0)
    .map((service) => ({
      ...service,
      terms: barberId === undefined ? termsAmong(shop.barbers, [service]) : [totalOf([service], barberId)],
    }));
  return (
    <fieldset className="options">
      <legend>{t('Services')}</legend>
      {services.map(({ id, name, terms }) => (
        <label key={id}>
          <input
            type="checkbox"
            checked={chosen.includes(id)}
            onChange={({ target }) =>
              choose(target.checked ? [...chosen, id] : chosen.filter((each) => each !== id))
            }
          />
          <span>
            {name} <small>{durationText(terms)}</small>
          </span>
          <b>{priceText(terms)}</b>
        </label>
      ))}
    </fieldset>
  );
}
