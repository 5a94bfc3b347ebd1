import type { ShopFace } from '../../contracts/face.ts';
import type { BookingDatabase, BookingDatabaseReader } from './database.ts';

/** A portrait has the id of its barber, and no barber has this one. */
export const coverId = 0;

export interface StoredPicture {
  readonly version: string;
  /** In base64. */
  readonly content: string;
}

export const findPicture = (from: BookingDatabaseReader, id: number): Promise<StoredPicture | undefined> =>
  from.selectFrom('pictures').select(['version', 'content']).where('id', '=', id).executeTakeFirst();

export async function storePicture(
  database: Pick<BookingDatabase, 'insertInto'>,
  id: number,
  picture: StoredPicture,
): Promise<void> {
  await database
    .insertInto('pictures')
    .values({ id, ...picture })
    .onConflict((conflict) => conflict.column('id').doUpdateSet(picture))
    .execute();
}

export async function deletePicture(
  database: Pick<BookingDatabase, 'deleteFrom'>,
  id: number,
): Promise<void> {
  await database.deleteFrom('pictures').where('id', '=', id).execute();
}

export async function readPicturePaths(
  from: BookingDatabaseReader,
): Promise<Pick<ShopFace, 'cover_path' | 'portraits'>> {
  const rows = await from.selectFrom('pictures').select(['id', 'version']).orderBy('id').execute();
  const cover = rows.find(({ id }) => id === coverId);
  return {
    cover_path: cover === undefined ? null : `/booking/shop/cover?version=${cover.version}`,
    portraits: rows
      .filter((row) => row !== cover)
      .map(({ id, version }) => ({
        employee_id: id,
        path: `/booking/barbers/${id}/portrait?version=${version}`,
      })),
  };
}
