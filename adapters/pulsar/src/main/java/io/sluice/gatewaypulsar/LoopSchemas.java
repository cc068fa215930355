package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Timers;
import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.api.Directory;
import java.util.List;

/** What one event loop remembers of its work on schemas. <em>Confined to:</em> the loop. */
final class LoopSchemas {
    final RecentResults<Void> writes;

    /** Whether a stream has ever had a message. */
    final RecentResults<Boolean> usedStreams;

    /** The histories of streams from format 6. */
    final RecentResults<List<Long>> earlierHistories;

    /** Changes of labels, which are shared only while they run. */
    final RecentResults<Boolean> labelChanges;

    final SchemaChecks checks;

    private final Directory directory;

    LoopSchemas(PulsarNode node, Timers timers) {
        this.directory = node.directory();
        this.writes = new RecentResults<>(timers, any -> true);
        this.usedStreams = new RecentResults<>(timers, used -> used);
        this.earlierHistories = new RecentResults<>(timers, any -> true);
        this.labelChanges = new RecentResults<>(timers, any -> false);
        this.checks = new SchemaChecks(node.schemaChecker(), timers);
    }

    /** Returns whether the cluster's format has the histories of topics, and so checks schemas. */
    boolean hasHistories() {
        return FormatFeature.SCHEMA_HISTORIES.isIn(directory.version());
    }

    /** Returns whether the tenant was created in a format without them. */
    boolean predatesHistories(long tenantId) {
        return !directory.wasCreatedWith(tenantId, FormatFeature.SCHEMA_HISTORIES);
    }
}
