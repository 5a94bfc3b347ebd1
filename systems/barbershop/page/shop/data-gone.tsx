import { dataGoneText } from '../foundation/problems.ts';
import { useShopState } from './shop.tsx';

/** It needs no session, because nobody can sign in while the shop cannot save. */
export function DataGoneWarning() {
  if (!useShopState().value?.is_data_gone) return null;
  return (
    <p className="page-notice" role="alert">
      <b>{dataGoneText()}</b>
    </p>
  );
}
