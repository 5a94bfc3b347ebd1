import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { connect } from './live/stream.ts';

connect();
createRoot(document.getElementById('page') as HTMLElement).render(<App />);
