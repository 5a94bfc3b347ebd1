import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { restoreSession } from './session/account.ts';

const root = createRoot(document.getElementById('page') as HTMLElement);
void restoreSession().then(() => root.render(<App />));
