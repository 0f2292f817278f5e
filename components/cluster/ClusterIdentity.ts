import * as pulumi from "@pulumi/pulumi";
import { outside } from "../engine/outside";
import type { Api } from "./api";
import { identityType, otherCluster, readUid, recordedUid } from "./identity";

/** Compares an existing cluster with the one that the state names, and records it there. */
export class ClusterIdentity {
  private readonly recorded = recordedUid(outside()?.past?.resources ?? []);
  private found: string | undefined;

  constructor(private readonly context: string | undefined) {}

  async refusal(api: Api): Promise<string | undefined> {
    this.found = await readUid(api);
    return otherCluster(this.recorded, this.found, this.context);
  }

  /**
   * @param admitted rejects if the run is refused. A first run may be refused just because it has
   *   reached the wrong cluster, so that one is not recorded.
   * @returns the UID of the stack's cluster, if it is known.
   */
  record(admitted: Promise<unknown>): Promise<string | undefined> {
    const uid = admitted.then(
      () => this.found ?? this.recorded,
      () => this.recorded,
    );
    const run = outside();
    const isUnread = run !== undefined && run.past === undefined;
    if (isUnread)
      run.warn("without the state, this run cannot tell whether it has the right cluster");
    new pulumi.ComponentResource(
      identityType,
      "identity",
      { uid },
      isUnread ? { ignoreChanges: ["uid"] } : {},
    );
    return uid;
  }
}
