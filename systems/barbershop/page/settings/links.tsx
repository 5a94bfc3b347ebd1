import { renderSVG } from 'uqr';
import { CopyField } from '../controls/actions.tsx';
import { hrefOf } from '../foundation/address.ts';
import { t } from '../foundation/language.ts';
import { useShop } from '../shop/shop.tsx';

/** The margin that scanners need around a QR code, in modules (ISO/IEC 18004). */
const quietZone = 4;

export function ShopLinks() {
  const { settings, barbers, public_url: origin } = useShop();
  return (
    <ul className="rows">
      <BookingLink name={settings.name} url={origin + hrefOf('/book')} />
      {barbers.map(({ id, name }) => (
        <BookingLink key={id} name={name} url={origin + hrefOf(`/book/${id}`)} />
      ))}
    </ul>
  );
}

function BookingLink({ name, url }: { readonly name: string; readonly url: string }) {
  const image = `data:image/svg+xml,${encodeURIComponent(renderSVG(url, { ecc: 'M', border: quietZone }))}`;
  return (
    <li>
      <CopyField label={name} url={url} />
      <img src={image} alt={t('QR code for {name}', { name })} width={148} height={148} />
      <a href={image} download={`${name}.svg`}>
        {t('Save QR code')}
      </a>
    </li>
  );
}
