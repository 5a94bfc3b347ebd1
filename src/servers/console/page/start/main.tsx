import { createRoot } from 'react-dom/client';
import { FrontPageApp } from './app.tsx';

createRoot(document.getElementById('page') as HTMLElement).render(<FrontPageApp />);
