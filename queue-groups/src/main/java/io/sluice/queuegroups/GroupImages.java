package io.sluice.queuegroups;

import io.sluice.queuegroups.api.ForeignImage;
import io.sluice.queuegroups.machine.move.DetachedGroup;

/** Prepares exported groups for their adoption. Safe for any thread. */
public final class GroupImages {
    private GroupImages() {}

    /**
     * Returns the image with its new ids and without connections.
     *
     * @throws RuntimeException if it cannot be read, or breaks an invariant
     */
    public static ForeignImage.Localized localize(ForeignImage image) {
        return DetachedGroup.localize(image);
    }
}
