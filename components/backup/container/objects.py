"""Copies the objects of a cluster to a file, by the token of this pod's ServiceAccount.

Usage: objects.py FOLDER
         Writes FOLDER/databases/objects.json, where restic.sh looks for what it saves.

Left out is what the cluster makes itself: what has an owner, runs once, or belongs to the cluster's own
software. The file has the objects as they can be created again, by resource.
"""

import json
import os
import ssl
import sys
import time
from http.client import HTTPException
from urllib.error import HTTPError
from urllib.request import Request, urlopen

ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount"
LEFT_OUT = {
    "certificatesigningrequests", "csinodes", "csistoragecapacities", "events", "flowschemas",
    "ipaddresses", "jobs", "leases", "nodes", "pods", "prioritylevelconfigurations", "resourceslices",
    "servicecidrs", "volumeattachments",
}
EVERYWHERE = (("ConfigMap", "kube-root-ca.crt"), ("ServiceAccount", "default"))
OF_ONE_CLUSTER = ("clusterIP", "clusterIPs", "healthCheckNodePort")
KEPT_METADATA = ("name", "namespace", "labels", "annotations")
PATIENCE_SECONDS = 120


def get(path):
    host, port = os.environ["KUBERNETES_SERVICE_HOST"], os.environ["KUBERNETES_SERVICE_PORT"]
    with open(f"{ACCOUNT}/token", encoding="utf-8") as file:
        headers = {"Authorization": f"Bearer {file.read()}"}
    url = f"https://{f'[{host}]' if ':' in host else host}:{port}{path}"
    context = ssl.create_default_context(cafile=f"{ACCOUNT}/ca.crt")
    # Since 3.13, Python refuses an authority without the key usage extension, as MicroK8s and older EKS have.
    context.verify_flags &= ~ssl.VERIFY_X509_STRICT
    until = time.monotonic() + PATIENCE_SECONDS
    has_waited = False
    while True:
        try:
            with urlopen(Request(url, headers=headers), context=context, timeout=60) as answer:
                return json.load(answer)
        except (OSError, HTTPException) as error:
            # A new pod's address gets into network policies a moment after it starts, and a busy API
            # answers late, in part, or with 429 or 5xx.
            is_refusal = isinstance(error, HTTPError) and error.code < 500 and error.code != 429
            if is_refusal or time.monotonic() > until:
                raise
            if not has_waited:
                print(f"waiting for the Kubernetes API to answer {path}: {error}", flush=True)
            has_waited = True
            time.sleep(1)


def listed(path, key):
    """A list of the API; none if the server or webhook of somebody else that it needs is away."""
    try:
        return get(path)[key]
    except HTTPError as error:
        # These are faults of the API server itself. The backup must not pass without its Secrets.
        if error.code == 429 or (error.code >= 500 and path.startswith("/api/")):
            raise
        print(f"note: {path} is left out: {error}")
        return []


def resources():
    """Name, kind, API version and path of each resource that can be listed and created."""
    groups = [g["preferredVersion"]["groupVersion"] for g in get("/apis")["groups"]]
    for version, path in [("v1", "/api/v1"), *((group, f"/apis/{group}") for group in groups)]:
        for one in listed(path, "resources"):
            if {"list", "create"} <= set(one["verbs"]) and one["name"] not in LEFT_OUT:
                group = version.rpartition("/")[0]
                name = f"{one['name']}.{group}" if group else one["name"]
                yield name, one["kind"], version, f"{path}/{one['name']}"


def is_own(kind, meta):
    """Whether somebody has made the object, rather than the cluster."""
    return not (
        meta.get("ownerReferences")
        or meta["name"].startswith("system:")
        or (kind, meta["name"]) in EVERYWHERE
        or "kubernetes.io/bootstrapping" in meta.get("labels", {})
        or "kube-aggregator.kubernetes.io/automanaged" in meta.get("labels", {})
        or meta.get("namespace", meta["name"]).startswith("kube-")
    )


def creatable(kind, version, found):
    """The object without what a new one gets."""
    meta = {key: value for key, value in found["metadata"].items() if key in KEPT_METADATA}
    rest = {key: value for key, value in found.items() if key not in ("metadata", "status")}
    if kind == "Service" and rest["spec"].get("clusterIP") != "None":
        for key in OF_ONE_CLUSTER:
            rest["spec"].pop(key, None)
    return {**rest, "apiVersion": version, "kind": kind, "metadata": meta}


def place(one):
    return one["metadata"]["namespace"], one["metadata"]["name"]


def main(folder):
    objects = {}
    for name, kind, version, path in resources():
        found = [one for one in listed(path, "items") if is_own(kind, one["metadata"])]
        if found:
            objects[name] = [creatable(kind, version, one) for one in found]
    # The API makes the Endpoints of a Service that selects pods.
    selecting = [place(one) for one in objects.get("services", []) if one["spec"].get("selector")]
    endpoints = objects.get("endpoints", [])
    objects["endpoints"] = [one for one in endpoints if place(one) not in selecting]
    os.makedirs(f"{folder}/config")
    os.makedirs(f"{folder}/databases")
    open(f"{folder}/excluded", "w", encoding="utf-8").close()
    with open(f"{folder}/databases/objects.json", "w", encoding="utf-8") as file:
        json.dump(objects, file, indent=1)
    print(f"found {sum(map(len, objects.values()))} object(s) to back up")


if len(sys.argv) != 2:
    sys.exit(__doc__)
main(sys.argv[1])
