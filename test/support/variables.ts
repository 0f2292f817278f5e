/** Runs with these environment variables. */
export async function withVariables(
  variables: Readonly<Record<string, string>>,
  work: () => void | Promise<void>,
): Promise<void> {
  const before = { ...process.env };
  Object.assign(process.env, variables);
  try {
    await work();
  } finally {
    for (const name of Object.keys(variables)) Reflect.deleteProperty(process.env, name);
    Object.assign(process.env, before);
  }
}
