import { parseAllDocuments } from "yaml";
import { newUrn } from "./inProcess";
import {
  givenMocks,
  type ReadRequest,
  replaceInMock,
  response,
} from "../../../components/engine/sdk";
import { unknownText } from "./values";

/** One unknown field makes a whole output unknown, so that no `apply` meets a missing field. */
const unknownResult = { unknown: unknownText };

function invoke(token: string, inputs: Record<string, unknown>): Record<string, unknown> {
  if (!token.startsWith("kubernetes:")) return { ...inputs, ...unknownResult };
  // Decode the objects of a ConfigFile. Those of a chart or a kustomization stay unknown.
  const { text = "" } = inputs as { text?: string };
  const documents = parseAllDocuments(text).map((document) => document.toJS() as unknown);
  return { result: documents.filter((document) => document !== null) };
}

const answering =
  (getters: (request: ReadRequest) => object = () => ({})) =>
  (request: ReadRequest, callback: (error: null, answer: object) => void) => {
    callback(null, response(getters(request)));
  };

/**
 * Lets a program in `runInProcess` do what only users' code does: read resources, call functions and
 * methods of providers, and register hooks. No provider is asked, and no hook runs.
 */
export function answerWithoutProviders(): void {
  const mocks = givenMocks();
  if (mocks) mocks.call = ({ token, inputs }) => invoke(token, inputs as Record<string, unknown>);
  replaceInMock({
    readResource: answering((request) => ({
      getUrn: () => newUrn(request.getParent(), request.getType(), request.getName()),
      getProperties: () => ({ toJavaScript: () => ({}) }),
    })),
    existsResource: answering(() => ({ getUnknown: () => true })),
    call: answering(() => ({ getReturn: () => ({ toJavaScript: () => unknownResult }) })),
    registerResourceHook: answering(),
    registerErrorHook: answering(),
  });
}
