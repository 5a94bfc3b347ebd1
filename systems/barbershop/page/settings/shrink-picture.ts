import { HoldfastError } from 'holdfast/client';
import { t } from '../foundation/language.ts';

export interface PictureFormat {
  readonly width: number;
  readonly height: number;
  readonly bytesMax: number;
  /** A photo is cropped to this shape. A drawing is fitted into it, and keeps its transparency. */
  readonly kind: 'photo' | 'drawing';
}

const scales = [1, 0.8, 0.6, 0.45, 0.3];
const qualities = [0.85, 0.7, 0.55];

/** Draws a picture anew within the format's limits. Only pixels survive that, and no metadata. */
export async function shrinkPicture(file: Blob, format: PictureFormat): Promise<Blob> {
  const unreadable = new HoldfastError('invalid_argument', t('Choose a PNG, JPEG or WebP image.'));
  // This also turns the picture as its camera has noted.
  const source = await createImageBitmap(file).catch(() => Promise.reject(unreadable));
  const type = format.kind === 'photo' ? 'image/jpeg' : 'image/png';

  try {
    for (const scale of scales) {
      const canvas = draw(source, format, scale);
      for (const quality of qualities) {
        const shrunk = await new Promise<Blob | null>((resolve) => canvas.toBlob(resolve, type, quality));
        if (shrunk !== null && shrunk.size <= format.bytesMax) return shrunk;
      }
    }
    throw unreadable;
  } finally {
    source.close();
  }
}

function draw(source: ImageBitmap, format: PictureFormat, scale: number): HTMLCanvasElement {
  const isPhoto = format.kind === 'photo';
  const aspect = isPhoto ? format.width / format.height : source.width / source.height;
  const width = Math.min(source.width, source.height * aspect);
  const height = width / aspect;
  const zoom = scale * Math.min(1, format.width / width, format.height / height);

  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, Math.round(width * zoom));
  canvas.height = Math.max(1, Math.round(height * zoom));
  const context = canvas.getContext('2d') as CanvasRenderingContext2D;
  context.imageSmoothingQuality = 'high';
  if (isPhoto) {
    context.fillStyle = '#fff';
    context.fillRect(0, 0, canvas.width, canvas.height);
  }

  // A face is usually above the middle.
  const top = (source.height - height) / 3;
  const left = (source.width - width) / 2;
  context.drawImage(source, left, top, width, height, 0, 0, canvas.width, canvas.height);
  return canvas;
}
