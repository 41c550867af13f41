// SPDX-License-Identifier: Apache-2.0

/** The message and the stack of an error that the workflow SDK reports as JSON. Any other body stays as it is. */
export function readableError(body: string): string {
  try {
    const { message, stack } = JSON.parse(body) as Record<string, unknown>;
    if (typeof message !== "string" || typeof stack !== "string") {
      return body;
    }
    // Only some runtimes start a stack with the message.
    return stack.includes(message) ? stack : `${message}\n${stack}`;
  } catch {
    return body;
  }
}
