"""Defines tenants in the release."""

import base64
import re

from testbed.guide import Guide
from testbed.release import Release
from testbed.traffic import Client

HEADING = "Define tenants in the release"


def tenants(release: Release) -> str:
    """The job creates a tenant without a restart. It rejects a harmful change, and an API key without a secret."""
    release.deploy()
    guide = Guide(release)
    uids = release.uids()
    definitions = re.findall(r"(?s)```yaml\n(.*?)```", guide.section(HEADING))[0]
    file = guide.directory / "tenants.yaml"
    file.write_text(definitions)
    guide.follow(HEADING)
    secret = base64.b64decode(release.get("secret", "sluice-keys")["data"]["ACME_APP"]).decode()
    client = Client(release.host, f"acme:{secret}", None)
    assert (client.call("publish", {"queue": "orders/created", "body": "7"}) or {}).get("confirmed")

    options = ("--set-file", f"tenants.definitions={file}", "--set", "tenants.secretName=sluice-keys")
    file.write_text(definitions.replace("name: orders,", "name: orders, storage: memory,"))
    release.assert_rejected("--allow", *options)
    file.write_text(definitions.replace("keys: [", "keys: [{name: new, permissions: ['publish:orders/*']}, "))
    release.assert_rejected("secretEnv", *options)
    assert client.take("orders/created") == [7]
    assert release.uids() == uids
    return "the message outlasted two rejected changes"
