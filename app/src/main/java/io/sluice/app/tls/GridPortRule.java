package io.sluice.app.tls;

import io.sluice.app.folder.PeerTrustFile.GridPort;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.ClusterMap;

/** Decides whether the grid's port must stay open for the nodes of an earlier release, whose grid has no TLS. */
final class GridPortRule {
    private GridPortRule() {}

    /** @param folderFormat of the data folder before this start */
    static GridPort atStart(GridPort stored, int folderFormat, int nodeCount) {
        boolean upgrades = nodeCount > 1 && !FormatFeature.GRID_TLS.isIn(folderFormat);
        return stored == GridPort.TLS && upgrades ? GridPort.OPEN : stored;
    }

    /** @param entered whether the map is up to date; before that, the node may be replaying old entries */
    static GridPort next(GridPort before, ClusterMap map, String self, boolean entered) {
        if (before == GridPort.TLS_FOR_GOOD || FormatFeature.GRID_TLS.isIn(map.version())) {
            return GridPort.TLS_FOR_GOOD;
        }
        // A member that has never started has the version 0. It must not open the port of a new cluster.
        boolean hasEarlierRelease = map.members().size() > 1
                && map.members().stream()
                        .anyMatch(member -> member.version() > 0 && !FormatFeature.GRID_TLS.isIn(member.version()));
        if (entered) {
            return hasEarlierRelease ? GridPort.OPEN : GridPort.TLS;
        }
        return hasEarlierRelease && isBeingAdded(map, self) ? GridPort.OPEN : before;
    }

    /** Such a node needs the grid in order to enter, and the version cannot rise before it has entered. */
    private static boolean isBeingAdded(ClusterMap map, String self) {
        return map.members().stream()
                .anyMatch(member -> member.id().equals(self)
                        && member.version() == 0
                        && !member.host().isEmpty());
    }
}
