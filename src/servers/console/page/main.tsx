import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { connectEventStream } from './live/stream.ts';

connectEventStream();
createRoot(document.getElementById('page') as HTMLElement).render(<App />);
