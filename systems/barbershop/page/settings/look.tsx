import { useState } from 'react';
import { bookingLimits } from '../../contracts/limits.ts';
import { Checkbox, Form, FormField, type FormValues, SubmitButton, TextArea } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { bookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop/shop.tsx';
import { ShopPictures } from './pictures.tsx';

export function ShopLook() {
  const { face } = useShop();
  const [hasColour, setHasColour] = useState(face.colour !== null);
  const loaded = useAsyncValue(bookingApi.legalTexts);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const save = ({ title = '', about, colour, privacy = '', imprint = '' }: FormValues): Promise<void> =>
    bookingApi.saveFace({ title, about, colour: colour ?? null, privacy, imprint }).then(reloadShop);

  return (
    <>
      <ShopPictures />
      <Form send={save} savedText={t('Saved.')}>
        <FormField
          label={t('Page title (optional)')}
          name="title"
          required={false}
          defaultValue={face.title}
          hint={t("It heads the booking page, and names the browser's tab.")}
        />
        <TextArea
          label={t('A few words about the shop (optional)')}
          name="about"
          rows={3}
          maxLength={bookingLimits.aboutLengthMax}
          defaultValue={face.about}
        />
        <Checkbox checked={hasColour} onChange={({ target }) => setHasColour(target.checked)}>
          {t('Use my own colour')}
        </Checkbox>
        {hasColour && (
          <FormField
            label={t('Colour')}
            name="colour"
            type="color"
            defaultValue={face.colour?.chosen ?? '#12463e'}
            hint={t('Text on it is black or white, whichever is easier to read.')}
          />
        )}
        <TextArea label={t('Privacy notice')} name="privacy" rows={8} defaultValue={loaded.value.privacy} />
        <TextArea label={t('Imprint')} name="imprint" rows={4} defaultValue={loaded.value.imprint} />
        <SubmitButton>{t('Save changes')}</SubmitButton>
      </Form>
    </>
  );
}
