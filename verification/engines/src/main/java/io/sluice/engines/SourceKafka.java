package io.sluice.engines;

import java.nio.file.Files;

/** One real Kafka node on loopback, as the source of a move. */
final class SourceKafka {
    private static final String CLUSTER_ID = "c2x1aWNlLWVuZ2luZXMtMQ";
    private static final String SETTINGS = """
        process.roles=broker,controller
        node.id=1
        listeners=PLAINTEXT://%1$s,CONTROLLER://%2$s
        controller.listener.names=CONTROLLER
        controller.quorum.voters=1@%2$s
        offsets.topic.replication.factor=1
        offsets.topic.num.partitions=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        transaction.state.log.num.partitions=1
        log.dirs=kafka-data
        """;

    private SourceKafka() {}

    /** Returns the address for clients. The rig ends the process. */
    static String start(EngineRig rig) throws Exception {
        String address = "127.0.0.1:" + rig.freePort();
        Files.writeString(rig.file("kafka.properties"), SETTINGS.formatted(address, "127.0.0.1:" + rig.freePort()));
        rig.java("format", "kafka", "kafka.tools.StorageTool", "format", "-t", CLUSTER_ID, "-c", "kafka.properties");
        rig.awaitSuccess("format");
        rig.java("kafka", "kafka", "kafka.Kafka", "kafka.properties");
        rig.await("Kafka is ready", () -> rig.logged("kafka", "Kafka Server started"));
        return address;
    }
}
