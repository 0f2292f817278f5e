import { stringify } from "yaml";
import { z } from "zod";
import "../../components/host/nodeProfile";
import "../../operations/lib/records/records";

const schemaRef = (id: string) => ({ $ref: `#/components/schemas/${id}` });
const jsonOf = (schema: object) => ({ content: { "application/json": { schema } } });

/** Alertmanager's request that acknowledges an alert. The link in a message opens a form for it. */
const acknowledge = {
  operationId: "acknowledgeAlert",
  summary: "Acknowledge an alert",
  requestBody: { required: true, ...jsonOf(schemaRef("Silence")) },
  responses: {
    "200": { description: "Recorded", ...jsonOf({ type: "object" }) },
    "400": { description: "Refused, such as an end in the past", ...jsonOf({}) },
    "422": { description: "A field is missing or wrong", ...jsonOf({ type: "object" }) },
  },
};

/** Renders `docs/openapi.yaml` from the schemas that the commands use. */
export function contract(): string {
  const { schemas } = z.toJSONSchema(z.globalRegistry, {
    uri: (id) => schemaRef(id).$ref,
  });
  const document = {
    openapi: "3.1.0",
    info: {
      title: "Records of a stack",
      version: "1.0.0",
      description:
        "Written by `npm run docs` from the schemas in the code. What the records mean: docs/data-model.md.",
    },
    servers: [{ url: "/", description: "Alertmanager, behind the login of the web interfaces" }],
    paths: { "/api/v2/silences": { post: acknowledge } },
    components: {
      schemas: Object.fromEntries(
        Object.entries(schemas).map(([id, { $schema: _, $id: __, ...schema }]) => [id, schema]),
      ),
    },
  };
  return stringify(document, { lineWidth: 0, aliasDuplicateObjects: false });
}
