import { HoldfastError } from 'holdfast/client';
import { useState } from 'react';
import { logoFile } from '../../contracts/face.ts';
import { ActionButton } from '../actions.tsx';
import {
  Checkbox,
  ErrorMessage,
  Form,
  FormField,
  type FormValues,
  SubmitButton,
  TextArea,
} from '../form.tsx';
import { t } from '../language.ts';
import { LoadingPlaceholder } from '../notice.tsx';
import { bookingApi, patientBookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop.tsx';
import { useAsyncAction } from '../use-attempt.ts';
import { useAsyncValue } from '../use-loaded.ts';

export function ShopLook() {
  const { face } = useShop();
  const [hasColour, setHasColour] = useState(face.colour !== null);
  const loaded = useAsyncValue(bookingApi.legalTexts);
  if (loaded.value === undefined) return <LoadingPlaceholder loaded={loaded} />;

  const save = ({ title = '', colour, privacy = '', imprint = '' }: FormValues): Promise<void> =>
    bookingApi.saveFace({ title, colour: colour ?? null, privacy, imprint }).then(reloadShop);

  return (
    <>
      <Logo />
      <Form send={save} savedText={t('Saved.')}>
        <FormField
          label={t('Page title (optional)')}
          name="title"
          required={false}
          defaultValue={face.title}
          hint={t("It heads the booking page, and names the browser's tab.")}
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
            hint={t('It is made darker or lighter where text needs the contrast.')}
          />
        )}
        <TextArea label={t('Privacy notice')} name="privacy" rows={8} defaultValue={loaded.value.privacy} />
        <TextArea label={t('Imprint')} name="imprint" rows={4} defaultValue={loaded.value.imprint} />
        <SubmitButton>{t('Save changes')}</SubmitButton>
      </Form>
    </>
  );
}

const logoRule = (): string =>
  t('Use a PNG, JPEG or WebP image of up to {size} kB.', { size: logoFile.bytesMax / 1_000 });

async function uploadLogo(input: HTMLInputElement): Promise<void> {
  const file = input.files?.[0];
  // Otherwise choosing the same file again would not count as a change.
  input.value = '';
  if (file === undefined) return;
  if (file.size > logoFile.bytesMax || !logoFile.types.includes(file.type))
    throw new HoldfastError('invalid_argument', logoRule());

  await patientBookingApi.saveLogo(undefined, { file });
  await reloadShop();
}

function Logo() {
  const { logo_path: path } = useShop().face;
  const [problem, attempt] = useAsyncAction();
  return (
    <>
      <FormField
        label={t('Logo')}
        name="logo"
        type="file"
        accept={logoFile.types.join()}
        required={false}
        hint={problem === '' ? logoRule() : undefined}
        onChange={({ target }) => attempt(() => uploadLogo(target))}
      />
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
      {path !== null && (
        <div className="heading brand">
          <img src={path} alt={t('Logo')} />
          <ActionButton run={() => bookingApi.removeLogo().then(reloadShop)}>{t('Remove')}</ActionButton>
        </div>
      )}
    </>
  );
}
