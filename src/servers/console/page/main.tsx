import { createRoot } from 'react-dom/client';
import { App } from './app.tsx';
import { isSeen } from './live/seen.ts';
import { connect } from './live/stream.ts';

connect(isSeen);
createRoot(document.getElementById('page') as HTMLElement).render(<App />);
