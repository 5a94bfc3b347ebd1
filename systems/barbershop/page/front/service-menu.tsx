import { useId } from 'react';
import type { Service, ShopBarber } from '../../contracts/shop.ts';
import { Icon } from '../controls/icons.tsx';
import { t } from '../foundation/language.ts';
import { limits } from '../foundation/limits.ts';
import { useShop } from '../shop/shop.tsx';
import { durationText, priceText, termsAmong } from '../shop/terms.ts';
import { jumpTo } from './jump-to.ts';
import { TeamShortcut } from './team.tsx';

interface ServiceMenuProps {
  /** The menu has what these barbers offer, at their prices. */
  readonly barbers: readonly ShopBarber[];
  readonly chosen: readonly number[];
  readonly choose: (ids: number[]) => void;
}

/** The services under their groups. A group stands where its first service does. */
export function ServiceMenu(props: ServiceMenuProps) {
  const id = useId();
  const services = useShop().services.filter((service) => termsAmong(props.barbers, [service]).length > 0);
  const groups = [...new Set(services.map(({ group }) => group))];
  const titleOf = (group: string): string =>
    group || (groups.length > 1 ? t('Other services') : t('Services'));
  const hasShortcuts = services.length > limits.servicesWithoutShortcutsMax;

  return (
    <>
      {hasShortcuts && (
        <div className="shortcuts">
          {props.barbers.length > 1 && <TeamShortcut barbers={props.barbers} />}
          {groups.map((group, index) => (
            <button key={group} type="button" onClick={() => jumpTo(document.getElementById(id + index))}>
              {titleOf(group)}
            </button>
          ))}
        </div>
      )}
      {groups.map((group, index) => (
        <fieldset key={group} id={id + index} className="menu" tabIndex={-1}>
          <legend className={groups.length > 1 ? 'caption' : 'aside'}>{titleOf(group)}</legend>
          <div className="panel picks">
            {services
              .filter((service) => service.group === group)
              .map((service) => (
                <ServiceRow key={service.id} service={service} {...props} />
              ))}
          </div>
        </fieldset>
      ))}
    </>
  );
}

function ServiceRow({
  service,
  barbers,
  chosen,
  choose,
}: ServiceMenuProps & { readonly service: Service }) {
  const { id, name, description } = service;
  const terms = termsAmong(barbers, [service]);
  return (
    <label>
      <span className="what">
        <b>{name}</b> {description && <small>{description}</small>}
      </span>{' '}
      <span className="terms">
        <b>{priceText(terms)}</b> <small>{durationText(terms)}</small>
      </span>
      <span className="tick">
        <input
          type="checkbox"
          checked={chosen.includes(id)}
          onChange={({ target }) =>
            choose(target.checked ? [...chosen, id] : chosen.filter((each) => each !== id))
          }
        />
        <Icon name="check" />
      </span>
    </label>
  );
}
