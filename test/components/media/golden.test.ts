import { renderApp } from "../../../components/app/renderApp";
import { renderNetworkPolicy, renderService } from "../../../components/app/renderNetwork";
import { renderDefaultDeny } from "../../../components/namespace/renderGuard";
import { mediaClaims } from "../../../components/media/mediaSettings";
import {
  placeOf,
  renderCommonConfig,
  renderMediaClaim,
  renderNamespace,
  renderSecretShell,
} from "../../../components/media/renderShared";
import { matchesGoldenYaml } from "../../support/golden";
import { appPod, appSettings, mediaConfig } from "../../support/media";

describe("rendered manifests of the media stack", () => {
  it("radarr is as reviewed", () => {
    const objects = Object.values(renderApp(appSettings("radarr").spec)).flat();
    matchesGoldenYaml(
      "media/radarr.yaml",
      objects.filter((object) => object !== undefined),
    );
  });

  it("pods that differ from radarr's in more than names are as reviewed", () => {
    const pods = (["qbittorrent", "sabnzbd", "overseerr", "plex"] as const).map((name) =>
      appPod(appSettings(name)),
    );
    matchesGoldenYaml("media/pods.yaml", pods);
  });

  it("what the apps share is as reviewed", () => {
    const media = mediaConfig();
    matchesGoldenYaml("media/shared.yaml", [
      renderNamespace(media),
      renderCommonConfig(media),
      renderSecretShell(media),
      renderDefaultDeny(placeOf(media)),
      ...mediaClaims(media).map((claim) => renderMediaClaim(media, claim)),
    ]);
  });

  it("the variants are as reviewed", () => {
    const overseerr = appSettings("overseerr", mediaConfig({ requestManager: "overseerr" }));
    const apps = { plex: { enabled: false } };
    const restricted = appSettings("radarr", mediaConfig({ podSecurity: "restricted", apps }));
    const unaddressed = appSettings("radarr", mediaConfig({ apps: {} }));
    matchesGoldenYaml("media/variants.yaml", {
      overseerr: appPod(overseerr),
      restricted: appPod(restricted),
      clusterIp: [renderService(unaddressed.spec).spec, renderNetworkPolicy(unaddressed.spec).spec],
    });
  });
});
