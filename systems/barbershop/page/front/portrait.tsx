import type { ShopBarber } from '../../contracts/shop.ts';
import { useShop } from '../shop/shop.tsx';

/** A barber's photo, or their initials. */
export function Portrait({ barber: { id, name } }: { readonly barber: Pick<ShopBarber, 'id' | 'name'> }) {
  const path = useShop().face.portraits.find((each) => each.employee_id === id)?.path;
  if (path !== undefined) return <img className="portrait" src={path} alt="" loading="lazy" />;

  const [first, ...others] = name.split(' ').map(([initial]) => initial);
  return (
    <span className="portrait" aria-hidden="true">
      {first}
      {others.at(-1)}
    </span>
  );
}
