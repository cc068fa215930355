package io.sluice.gatewaypulsar;

import io.sluice.gateway.spi.Refusal;
import io.sluice.gateway.spi.StreamReader;
import io.sluice.gateway.spi.session.AdapterSession;
import io.sluice.gatewaypulsar.wire.Schema;
import io.sluice.protocol.ClientDeclaration;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.Partitions;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The versions of a topic's schemas, oldest first, as they were at one moment. They are a label of its stream, in
 * hexadecimal and with spaces between them. So they share the stream's deletion, undeletion and export. This layout is
 * part of the format. <em>Confined to:</em> one event loop.
 */
record SchemaHistory(InternalClient client, QueueAddress address, QueueView stream) {
    /** The label's value after the topic's schemas were deleted. */
    static final String DELETED = "none";

    private static final int MAX_VERSIONS = 100;
    private static final int CHANGE_WAIT_MS = 20_000;
    private static final Pattern VERSION = Pattern.compile("[0-9a-f]{16}");

    SchemaStore store() {
        return new SchemaStore(client, address.group());
    }

    /** Returns the strategy that is set for the topic or its namespace. */
    Optional<SchemaStrategy> strategy() {
        return SchemaStrategy.setOn(stream).or(() -> SchemaStrategy.setOn(store().view()));
    }

    /** Returns whether the topic may have a schema of format 6, which no label names. */
    boolean mayBeOfFormat6() {
        return !stream.labels().containsKey(ClientDeclaration.PULSAR_SCHEMAS)
                && client.loop().schemas.predatesHistories(client.tenantId())
                && store().view() != null;
    }

    /** Returns the versions that the label names. */
    List<Long> labelled() {
        String label = stream.labels().getOrDefault(ClientDeclaration.PULSAR_SCHEMAS, "");
        return lastOf(Stream.of(label.split(" "))
                .filter(VERSION.asMatchPredicate())
                .map(HexFormat::fromHexDigitsToLong)
                .toList());
    }

    private static List<Long> lastOf(List<Long> versions) {
        return versions.subList(Math.max(0, versions.size() - MAX_VERSIONS), versions.size());
    }

    /** Format 6 kept a schema under its topic's name. If the stream has had no message, that may be a predecessor's. */
    Future<List<Long>> versions() {
        if (!mayBeOfFormat6()) {
            return Future.succeededFuture(labelled());
        }
        return isUsed().compose(used -> !used
                ? Future.succeededFuture(List.of())
                : client.loop()
                        .schemas
                        .earlierHistories
                        .get(
                                List.of(stream.queueId()),
                                () -> store().latestOfFormat6(address.queue())
                                        .map(latest ->
                                                latest.stream().map(Schema::id).toList())));
    }

    /** Completes with whether any partition has ever had a message. */
    Future<Boolean> isUsed() {
        return client.loop().schemas.usedStreams.get(List.of(stream.queueId()), () -> client.run(address, this::probe));
    }

    private Future<Boolean> probe(AdapterSession session) {
        List<StreamReader.Search> searches = IntStream.range(0, stream.partitions())
                .mapToObj(
                        partition -> new QueueAddress(Partitions.address(address.group(), partition), address.queue()))
                .map(partition -> new StreamReader.Search(partition, StreamReader.NO_TIME))
                .toList();
        return session.requests.ask(core -> session.core
                .streams()
                .searchOffsets(searches)
                .map(places -> {
                    boolean used = places.stream().anyMatch(place -> place.endOffset() > 1);
                    if (!used && places.stream().anyMatch(place -> place.status() != StreamReader.Status.OK)) {
                        throw Refusal.of(ErrorCode.UNAVAILABLE, "a shard of the topic does not respond: try again");
                    }
                    return used;
                }));
    }

    /** Stores these versions. Completes with false if the stream has changed since this history was read. */
    Future<Boolean> replace(List<Long> versions) {
        String label =
                lastOf(versions).stream().map(HexFormat.of()::toHexDigits).collect(Collectors.joining(" "));
        QueueAdmin.Settings settings =
                new QueueAdmin.Settings(Map.of(), Collections.singletonMap(ClientDeclaration.PULSAR_SCHEMAS, label));
        PulsarLoop loop = client.loop();
        return loop.schemas.labelChanges.get(
                List.of(stream.queueId(), stream.version(), label),
                () -> client.run(
                                address,
                                session -> loop.control.run(
                                        session,
                                        address.toString(),
                                        CHANGE_WAIT_MS,
                                        () -> loop.node
                                                .admin()
                                                .changeIf(session.caller(), address, stream.version(), settings)))
                        .map(verdict -> {
                            if (verdict instanceof Verdict.Refused refused
                                    && refused.code() != ErrorCode.ALREADY_EXISTS) {
                                throw Refusal.of(refused);
                            }
                            return !(verdict instanceof Verdict.Refused);
                        }));
    }
}
