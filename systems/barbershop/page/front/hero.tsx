import { Icon } from '../controls/icons.tsx';
import { t } from '../foundation/language.ts';
import { PhoneLink } from '../shop/contact.tsx';
import { useShop } from '../shop/shop.tsx';
import { PageHeading } from '../shop/title.tsx';
import { FoldedOpeningHours } from './opening-hours.tsx';

export function Hero() {
  const { face, settings } = useShop();
  return (
    <div className="hero">
      {face.cover_path === null ? (
        <div className="emblem">
          <Icon name="scissors" />
        </div>
      ) : (
        <div className="cover">
          <img src={face.cover_path} alt="" fetchPriority="high" />
        </div>
      )}
      <div className="welcome">
        <PageHeading>{face.title || settings.name}</PageHeading>
        <p className="note">{face.about || t('Book your next visit online.')}</p>
        <ShopFacts />
        <FoldedOpeningHours />
      </div>
    </div>
  );
}

/** The map is a link, so that the page itself contacts no third party. */
export function ShopFacts() {
  const { address, phone } = useShop().settings;
  const mapUrl = `https://www.openstreetmap.org/search?${new URLSearchParams({ query: address })}`;
  return (
    <ul className="facts">
      {address && (
        <li>
          <Icon name="pin" />
          <a href={mapUrl} target="_blank" rel="noreferrer" title={t('Show on a map')}>
            {address}
          </a>
        </li>
      )}
      {phone && (
        <li>
          <Icon name="phone" />
          <PhoneLink phone={phone} />
        </li>
      )}
    </ul>
  );
}
