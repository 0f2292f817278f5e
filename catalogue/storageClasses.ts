/**
 * The default storage class of k3s, with volumes on a host's disk. It remains the cluster's
 * default. Deleting a claim deletes its data.
 */
const localClass = "local-path";

/** Same as `local-path`, but volumes are kept when their claim is deleted. */
export const retainingClass = "local-path-retain";

/**
 * Storage classes whose volumes are a directory on a single host and support only ReadWriteOnce.
 */
export const nodeLocalClasses: readonly string[] = [localClass, retainingClass];
