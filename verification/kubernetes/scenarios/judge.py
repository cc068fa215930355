"""Shows that the check of the traffic can fail."""

from testbed.release import Release
from testbed.traffic import KEPT, Traffic


def planted_loss(release: Release) -> str:
    """Removes one confirmed message with a second consumer. The verdict must name exactly that message."""
    release.ensure_installed()
    with Traffic(release) as traffic:
        removed = traffic.client().take(KEPT, 1)
        verdict = traffic.finish()
    assert removed and verdict.lost == removed, f"removed {removed}, but the verdict names {verdict.lost}"
    return f"found the removed message {removed[0]}"
