import { useState } from 'react';
import type { Customer } from '../../contracts/desk.ts';
import { isGuest } from '../../contracts/states.ts';
import { Checkbox, type FormValues } from '../controls/form.tsx';
import { richText, t } from '../foundation/language.ts';
import { PhoneLink } from '../shop/contact.tsx';

export type ReachableCustomer = Customer & { readonly gets_mail: boolean };

interface TellingProps {
  readonly customer: ReachableCustomer | undefined;
  /** Whether this change is one that is mailed. */
  readonly isMailed: boolean;
  /** The name of its field, in a form about several customers. */
  readonly field?: string;
}

const untoldField = 'is_untold';

/** Says how the customer hears of a change, and lets the desk hold the mail back. */
export function Telling({ customer, isMailed, field = untoldField }: TellingProps) {
  const [isTold, setTold] = useState(true);
  // Without `gets_mail`, a mail may still be sent later, and an account has a chat.
  const hasChoice =
    isMailed && customer !== undefined && (customer.email !== null || !isGuest(customer.id));

  return (
    <div>
      {hasChoice && (
        <Checkbox checked={isTold} onChange={({ target }) => setTold(target.checked)}>
          {t('Tell the customer')}
        </Checkbox>
      )}
      {hasChoice && !isTold && <input type="hidden" name={field} />}
      {hasChoice && isTold && customer?.gets_mail ? (
        <p>{t('The customer gets a mail.')}</p>
      ) : (
        <p>
          {t('The customer gets no mail now.')}{' '}
          {customer?.phone && richText('Call {phone}.', { phone: <PhoneLink phone={customer.phone} /> })}
        </p>
      )}
    </div>
  );
}

/** Reads the choice in a form with a `Telling`. A customer is told unless the user has unticked it. */
export const tellingIn = (fields: FormValues, field = untoldField): { tell_customer: boolean } => ({
  tell_customer: !(field in fields),
});
