/** Converts an uploaded image to the status page's logo. */

import { MAX_LOGO_BYTES } from '../generated/constants';
import { LOGO } from '../messages/status-page';
import { validationError } from '../settings/form.svelte';

/** The logo's maximum size on the status page, in CSS pixels. */
const MAX_SIZE = { width: 240, height: 48 };

const MAX_FILE_BYTES = 20 * 1024 * 1024;

/** Loads an image through a data URL, because the content security policy forbids blob URLs. */
async function decoded(file: File): Promise<HTMLImageElement> {
  const reader = new FileReader();
  await new Promise((resolve) => {
    reader.onloadend = resolve;
    reader.readAsDataURL(file);
  });
  const image = new Image();
  image.src = typeof reader.result === 'string' ? reader.result : '';
  await image.decode();
  return image;
}

function asPng(image: HTMLImageElement, density: number): string {
  const scale = density * Math.min(MAX_SIZE.width / image.width, MAX_SIZE.height / image.height);
  const canvas = document.createElement('canvas');
  canvas.width = Math.max(1, image.width * scale);
  canvas.height = Math.max(1, image.height * scale);
  const context = canvas.getContext('2d');
  if (context) context.imageSmoothingQuality = 'high';
  context?.drawImage(image, 0, 0, canvas.width, canvas.height);
  return canvas.toDataURL('image/png');
}

/**
 * Scales any image, even an SVG or a large photo, to a PNG data URL that the server accepts. Throws
 * `RequestError`.
 */
export async function logoOf(file: File): Promise<string> {
  if (file.size > MAX_FILE_BYTES) throw validationError(['logo'], LOGO.tooLarge(file.name));
  try {
    const image = await decoded(file);
    const sharp = asPng(image, 2);
    // Use the double-resolution image if it fits the size limit (base64 has 4 characters for 3
    // bytes). Otherwise use single resolution, which fits even if it cannot be compressed.
    return (sharp.length * 3) / 4 <= MAX_LOGO_BYTES ? sharp : asPng(image, 1);
  } catch {
    throw validationError(['logo'], LOGO.unreadable(file.name));
  }
}
