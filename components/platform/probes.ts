/** Most charts allow one second, which a Pi that unpacks images often misses. */
export const slowAnswer = { timeoutSeconds: 5 };

/**
 * Restarts a container after more than two minutes without an answer, at the charts' period of
 * 10 s. Their three failures would end one that starts slowly or waits for the Kubernetes API.
 */
export const patientLiveness = { ...slowAnswer, failureThreshold: 15 };
