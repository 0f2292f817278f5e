import { type handleUnaryCall, status } from "@grpc/grpc-js";

/** Makes a gRPC method of a function. */
export function unary<Request, Response>(
  handle: (request: Request) => Response | Promise<Response>,
): handleUnaryCall<Request, Response> {
  return ({ request }, callback) => {
    Promise.resolve(request)
      .then(handle)
      .then(
        (response) => {
          callback(null, response);
        },
        (error: unknown) => {
          const message = error instanceof Error ? error.message : String(error);
          // The message travels as a header, whose size is limited.
          callback({ code: status.UNKNOWN, details: message.slice(-16_000) });
        },
      );
  };
}
