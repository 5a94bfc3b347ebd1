import { useState } from 'react';
import { Checkbox, Form, FormField, type FormValues, SubmitButton, TextArea } from '../controls/form.tsx';
import { LoadingPlaceholder } from '../controls/notice.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncValue } from '../foundation/use-loaded.ts';
import { anonymousBookingApi, bookingApi } from '../session/clients.ts';
import { reloadShop } from '../shop/shop.tsx';
import { ShopPictures } from './pictures.tsx';
import { useEdits } from './use-edits.ts';

type Look = Awaited<ReturnType<typeof loadLook>>;

async function loadLook() {
  const [{ face }, legal] = await Promise.all([anonymousBookingApi.shop(), bookingApi.legalTexts()]);
  return { title: face.title, about: face.about, colour: face.colour?.chosen ?? null, ...legal };
}

export function ShopLook() {
  const loaded = useAsyncValue(loadLook);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  return (
    <>
      <ShopPictures />
      <LookForm opened={loaded.value} />
    </>
  );
}

function LookForm({ opened }: { readonly opened: Look }) {
  const edits = useEdits(opened, loadLook);
  const save = ({
    title = '',
    about = '',
    colour,
    privacy = '',
    imprint = '',
  }: FormValues): Promise<void> =>
    edits.save({ title, about, colour: colour ?? null, privacy, imprint }, async (look, revision) => {
      await bookingApi.saveFace({ ...look, revision });
      await reloadShop();
    });

  return (
    <Form send={save} savedText={t('Saved.')}>
      <LookFields key={edits.version} look={edits.shown} />
      <SubmitButton>{t('Save changes')}</SubmitButton>
    </Form>
  );
}

function LookFields({ look }: { readonly look: Look }) {
  const [hasColour, setHasColour] = useState(look.colour !== null);
  return (
    <>
      <FormField
        label={t('Page title (optional)')}
        name="title"
        required={false}
        defaultValue={look.title}
        hint={t("It heads the booking page, and names the browser's tab.")}
      />
      <TextArea
        label={t('A few words about the shop (optional)')}
        name="about"
        rows={3}
        defaultValue={look.about}
      />
      <Checkbox checked={hasColour} onChange={({ target }) => setHasColour(target.checked)}>
        {t('Use my own colour')}
      </Checkbox>
      {hasColour && (
        <FormField
          label={t('Colour')}
          name="colour"
          type="color"
          defaultValue={look.colour ?? '#12463e'}
          hint={t('Text on it is black or white, whichever is easier to read.')}
        />
      )}
      <TextArea label={t('Privacy notice')} name="privacy" rows={8} defaultValue={look.privacy} />
      <TextArea label={t('Imprint')} name="imprint" rows={4} defaultValue={look.imprint} />
    </>
  );
}
