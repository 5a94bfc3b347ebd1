import { useCallback } from 'react';
import type { TextChoice } from '../../contracts/texts.ts';
import type { Access } from '../../contracts/visits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousTextApi, textApi } from '../session/text-clients.ts';

interface TextSwitchProps {
  readonly className: string;
  readonly load: () => Promise<TextChoice>;
  readonly save: (isOn: boolean) => Promise<unknown>;
}

/** It shows nothing unless the shop would send this customer texts. */
function TextSwitch({ className, load, save }: TextSwitchProps) {
  const { value: choice, reload } = useAsyncValue(load);
  if (!choice?.is_offered) return null;

  return (
    <div className={className}>
      <p role="status">
        {choice.is_on ? t('Reminders by text message are on.') : t('Reminders by text message are off.')}
      </p>
      <ActionButton run={() => save(!choice.is_on).then(reload)}>
        {choice.is_on ? t('Turn texts off') : t('Turn texts on')}
      </ActionButton>
    </div>
  );
}

export function OwnTextSwitch({ access }: { readonly access: Access }) {
  const api = access.token === undefined ? textApi : anonymousTextApi;
  const load = useCallback(() => api.ownTexts(access), [api, access]);
  return (
    <TextSwitch
      className="stack"
      load={load}
      save={(isOn) => api.setOwnTexts({ ...access, is_on: isOn })}
    />
  );
}

export function CustomerTextSwitch({ id }: { readonly id: number }) {
  const load = useCallback(() => textApi.customerTexts({ id }), [id]);
  return (
    <TextSwitch
      className="heading"
      load={load}
      save={(isOn) => textApi.setCustomerTexts({ id, is_on: isOn })}
    />
  );
}
