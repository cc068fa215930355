package io.sluice.gatewaykafka.wire;

import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The requests that are served, each with its key and its versions. */
public enum KafkaApi {
    PRODUCE(0, 3, 13),
    FETCH(1, 4, 18),
    LIST_OFFSETS(2, 1, 11),
    METADATA(3, 0, 13),
    OFFSET_COMMIT(8, 2, 10),
    OFFSET_FETCH(9, 1, 10),
    FIND_COORDINATOR(10, 0, 6),
    JOIN_GROUP(11, 0, 9),
    HEARTBEAT(12, 0, 4),
    LEAVE_GROUP(13, 0, 5),
    SYNC_GROUP(14, 0, 5),
    DESCRIBE_GROUPS(15, 0, 6),
    LIST_GROUPS(16, 0, 5),
    SASL_HANDSHAKE(17, 0, 1),
    API_VERSIONS(18, 0, 4),
    CREATE_TOPICS(19, 2, 7),
    DELETE_TOPICS(20, 1, 6),
    DELETE_RECORDS(21, 0, 2),
    INIT_PRODUCER_ID(22, 0, 5),
    ADD_PARTITIONS_TO_TXN(24, 0, 3),
    ADD_OFFSETS_TO_TXN(25, 0, 4),
    END_TXN(26, 0, 4),
    TXN_OFFSET_COMMIT(28, 0, 4),
    DESCRIBE_ACLS(29, 1, 3),
    DESCRIBE_CONFIGS(32, 1, 4),
    ALTER_CONFIGS(33, 0, 2),
    DESCRIBE_LOG_DIRS(35, 1, 4),
    SASL_AUTHENTICATE(36, 0, 2),
    CREATE_PARTITIONS(37, 0, 3),
    DELETE_GROUPS(42, 0, 2),
    INCREMENTAL_ALTER_CONFIGS(44, 0, 1),
    LIST_PARTITION_REASSIGNMENTS(46, 0, 0),
    OFFSET_DELETE(47, 0, 0),
    DESCRIBE_CLUSTER(60, 0, 2),
    DESCRIBE_PRODUCERS(61, 0, 0),
    DESCRIBE_TRANSACTIONS(65, 0, 0),
    LIST_TRANSACTIONS(66, 0, 2),
    CONSUMER_GROUP_HEARTBEAT(68, 0, 1),
    CONSUMER_GROUP_DESCRIBE(69, 0, 1);

    private static final Map<Integer, KafkaApi> BY_KEY =
            Stream.of(values()).collect(Collectors.toUnmodifiableMap(api -> api.key, api -> api));

    private static final Set<String> USES_TOPIC_IDS =
            Set.of(ClientSoftware.JAVA, ClientSoftware.LIBRDKAFKA, "platformatic-kafka");

    public final int key;
    public final int minVersion;
    public final int maxVersion;
    public final CallLayout layout;

    KafkaApi(int key, int minVersion, int maxVersion) {
        this.key = key;
        this.minVersion = minVersion;
        this.maxVersion = maxVersion;
        this.layout = Objects.requireNonNull(Layouts.find(key));
    }

    public static @Nullable KafkaApi find(int key) {
        return BY_KEY.get(key);
    }

    public boolean has(int version) {
        return version >= minVersion && version <= maxVersion;
    }

    /**
     * Offers the versions with topic ids only to clients that are known to adopt the id of a recreated topic. franz-go
     * keeps the old id and would stall, and a program can give it any name. Platformatic's client gets them too,
     * since its older releases cannot fetch by name.
     *
     * @param software as {@link ClientSoftware} names it
     */
    public int advertisedMaxVersion(String software) {
        return USES_TOPIC_IDS.contains(software)
                ? maxVersion
                : switch (this) {
                    case PRODUCE, FETCH -> 12;
                    case OFFSET_COMMIT, OFFSET_FETCH -> 9;
                    default -> maxVersion;
                };
    }

    /** Older releases of librdkafka compress only for a broker that lists version 0 of Produce. */
    public int advertisedMinVersion() {
        return this == PRODUCE ? 0 : minVersion;
    }
}
