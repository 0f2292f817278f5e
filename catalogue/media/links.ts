// What the media apps share with each other. The wiring sets it up in each app.

/** A library: who manages it and where it lies. */
export interface Library {
  readonly manager: string;
  /** Its name in Plex and, where one is needed, of the root folder. */
  readonly title: string;
  /** Its folder, the same path in every app. */
  readonly folder: string;
  /** More folders, which the owner had before. The wiring neither mounts nor makes them. */
  readonly existing?: readonly { readonly folder: string; readonly readOnly?: true }[];
  /** Category of its downloads in every download client. */
  readonly category: string;
  /** How Plex calls this kind of library. */
  readonly section: { readonly type: string; readonly agent: string; readonly scanner: string };
}

/** Where a download client puts what it loads. */
export interface DownloadFolders {
  readonly client: string;
  readonly complete: string;
  /** Unset where the client keeps unfinished downloads with the finished ones. */
  readonly incomplete?: string;
}

/** One app knows another one's address and key. */
export interface Link {
  /** The app that is configured. */
  readonly from: string;
  /** The app it connects to. */
  readonly to: string;
  readonly as: "application" | "downloadClient" | "notification" | "server" | "mediaServer";
  /** `application`: how Prowlarr keeps the app's indexers. */
  readonly syncLevel?: string;
  /** `downloadClient`: category of what this app sends. */
  readonly category?: string;
  /** `server`: the quality profile to choose where the app has it; else its first. */
  readonly profile?: string;
}
