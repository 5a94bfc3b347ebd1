import { bookingLimits } from '../../contracts/limits.ts';
import { ActionButton } from '../controls/actions.tsx';
import { ErrorMessage, FormField } from '../controls/form.tsx';
import { t } from '../foundation/language.ts';
import { useAsyncAction } from '../foundation/use-attempt.ts';
import { bookingApi, patientBookingApi } from '../session/clients.ts';
import { reloadShop, useShop } from '../shop/shop.tsx';
import { type PictureFormat, shrinkPicture } from './shrink-picture.ts';

const formats = {
  logo: { kind: 'drawing', width: 480, height: 200, bytesMax: 30_000 },
  cover: { kind: 'photo', width: 1_280, height: 720, bytesMax: bookingLimits.coverBytesMax },
  portrait: { kind: 'photo', width: 256, height: 256, bytesMax: bookingLimits.portraitBytesMax },
} satisfies Record<string, PictureFormat>;

export function ShopPictures() {
  const { face, barbers } = useShop();
  return (
    <>
      <p className="lead">
        {t('Photos are cropped and shrunk on this device, and their location data is removed.')}
      </p>
      <ul className="rows pictures">
        <PictureRow
          label={t('Logo')}
          path={face.logo_path}
          format={formats.logo}
          save={(file) => patientBookingApi.saveLogo(undefined, { file })}
          remove={() => bookingApi.removeLogo()}
        />
        <PictureRow
          label={t('Cover photo')}
          path={face.cover_path}
          format={formats.cover}
          save={(file) => patientBookingApi.saveCover(undefined, { file })}
          remove={() => bookingApi.removeCover()}
        />
        {barbers.map(({ id, name }) => (
          <PictureRow
            key={id}
            label={t('Portrait of {name}', { name })}
            path={face.portraits.find((each) => each.employee_id === id)?.path ?? null}
            format={formats.portrait}
            save={(file) => patientBookingApi.savePortrait({ id }, { file })}
            remove={() => bookingApi.removePortrait({ id })}
          />
        ))}
      </ul>
    </>
  );
}

interface PictureRowProps {
  readonly label: string;
  readonly path: string | null;
  readonly format: PictureFormat;
  readonly save: (file: Blob) => Promise<unknown>;
  readonly remove: () => Promise<unknown>;
}

function PictureRow({ label, path, format, save, remove }: PictureRowProps) {
  const [problem, attempt] = useAsyncAction();

  async function upload(input: HTMLInputElement): Promise<void> {
    const file = input.files?.[0];
    // Otherwise choosing the same file again would not count as a change.
    input.value = '';
    if (file === undefined) return;

    await save(await shrinkPicture(file, format));
    await reloadShop();
  }

  return (
    <li>
      <span className="preview">{path !== null && <img src={path} alt="" />}</span>
      <FormField
        label={label}
        name="picture"
        type="file"
        accept="image/png,image/jpeg,image/webp"
        required={false}
        onChange={({ target }) => attempt(() => upload(target))}
      />
      {path !== null && <ActionButton run={() => remove().then(reloadShop)}>{t('Remove')}</ActionButton>}
      {problem !== '' && <ErrorMessage>{problem}</ErrorMessage>}
    </li>
  );
}
