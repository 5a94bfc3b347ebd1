import { z } from 'zod';

/**
 * A toy. A text, number or boolean field that you add here, such as `color: z.string().optional()`, is read
 * from the column of that name in the catalog's file, stored, and served.
 */
export const Product = z.object({
  name: z.string(),
  price: z.number(),
  quantity: z.int(),
});

export type Product = z.infer<typeof Product>;
