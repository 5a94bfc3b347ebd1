import { createRoot } from 'react-dom/client';
import { sourceLanguage } from '../languages/source.ts';
import { App } from './app/app.tsx';
import { ErrorBoundary } from './controls/error-boundary.tsx';
import { preferredLanguage, showLanguage } from './foundation/language.ts';
import { restoreSession } from './session/account.ts';
import { reloadShop, shopSettings } from './shop/shop.tsx';

async function loadLanguage(): Promise<void> {
  const preferred = preferredLanguage();
  if (preferred === undefined) await reloadShop();
  await showLanguage(preferred ?? shopSettings()?.language ?? sourceLanguage);
}

const root = createRoot(document.getElementById('page') as HTMLElement);
void Promise.allSettled([restoreSession(), loadLanguage()]).then(() =>
  root.render(
    <ErrorBoundary>
      <App />
    </ErrorBoundary>,
  ),
);
