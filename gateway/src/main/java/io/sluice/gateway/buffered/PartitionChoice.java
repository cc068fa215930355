package io.sluice.gateway.buffered;

import io.sluice.gateway.spi.BufferedPublish;
import io.sluice.gateway.spi.BufferedPublishers.ProducerName;
import io.sluice.protocol.ExchangeSpec;
import io.sluice.protocol.MappedNames;
import io.sluice.protocol.MessageFormat;
import io.sluice.protocol.Partitioner;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.Routing;
import io.sluice.protocol.frame.Publish;
import io.sluice.tenantmanager.api.TenantView;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partition for each unnumbered publish of one client in one queue group, so that it is sent there
 * directly.
 *
 * <p>A publish to an exchange or in a transaction must go to the home group, which forwards it. A direct publish could
 * overtake it, so all later publishes go to the home group too. <em>Confined to:</em> the connection's event loop.
 */
final class PartitionChoice {
    /** Messages without a message key go to one partition until the turn ends, or until this many have gone there. */
    private static final int TURN_COUNT = 128;

    private final BufferedProducers owner;
    private final ProducerName home;
    private final List<ProducerName> partitions = new ArrayList<>();
    private boolean forwards;
    private int turn;
    private int leftInTurn;

    PartitionChoice(BufferedProducers owner, ProducerName home) {
        this.owner = owner;
        this.home = home;
    }

    /** Returns the producers of single partitions that may have been used. */
    List<ProducerName> partitions() {
        return partitions;
    }

    /** Returns whether all publishes now go to the home group. */
    boolean forwards() {
        return forwards;
    }

    ProducerName choose(BufferedPublish publish, TenantView tenant) {
        if (forwards) {
            return home;
        }
        String queue = publish.transaction() == null && publish.receipts().isEmpty() ? onlyQueue(publish) : null;
        if (queue == null) {
            forwards = publish.sections().stream().anyMatch(section -> mayBeForwarded(section, tenant));
            return home;
        }
        Partitioner partitioner = tenant.partitioner(home.group(), queue);
        if (partitioner == null) {
            return home;
        }
        while (partitions.size() < partitioner.count()) {
            partitions.add(new ProducerName(Partitions.address(home.group(), partitions.size()), "", true));
        }
        int own = partitioner.partition(publish.message(), publish.message().position());
        return partitions.get(own == Partitioner.ANY ? inTurn(partitioner) : own);
    }

    /** Returns the publish's queue, or null if only the home group can determine where, or whether, it is stored. */
    private static @Nullable String onlyQueue(BufferedPublish publish) {
        Routing routing = publish.target().routing();
        if (routing == null) {
            return publish.target().presence() == 0 ? publish.queue() : null;
        }
        return ExchangeSpec.isDefault(routing.exchange()) && routing.moreKeys().isEmpty()
                ? MappedNames.queue(
                        MessageFormat.key(publish.message(), publish.message().position()))
                : null;
    }

    private boolean mayBeForwarded(Publish.Section section, TenantView tenant) {
        String prefix = home.group() + "/";
        String queue =
                section.queue().startsWith(prefix) ? section.queue().substring(prefix.length()) : section.queue();
        return section.routing() != null || tenant.partitioner(home.group(), queue) != null;
    }

    /**
     * Chooses the partition for a message without a message key. The choice is random, because one counter would fall
     * in step with a client that alternates between queues.
     */
    private int inTurn(Partitioner partitioner) {
        if (leftInTurn == 0) {
            leftInTurn = TURN_COUNT;
            turn = ThreadLocalRandom.current().nextInt();
            owner.atEndOfTurn(() -> leftInTurn = 0);
        }
        leftInTurn--;
        return partitioner.inTurn(turn, each -> owner.isStalled(partitions.get(each)));
    }
}
