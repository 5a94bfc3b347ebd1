// These exports are for code that generates inputs from contracts.
export {
  isFileSchema,
  type JsonSchema,
  jsonSchemaOf,
  schemaAlternativesOf,
  schemaFieldsOf,
} from '../openapi/json-schema.ts';
