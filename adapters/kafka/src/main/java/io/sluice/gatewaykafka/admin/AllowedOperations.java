package io.sluice.gatewaykafka.admin;

import io.sluice.gatewaykafka.link.KafkaClient;
import io.sluice.gatewaykafka.topics.TopicAccess;
import io.sluice.gatewaykafka.topics.TopicLookup;
import io.sluice.tenantmanager.api.Permissions;

/** A key's permissions as the operations of Kafka's ACLs, one bit for each. */
final class AllowedOperations {
    private static final int READ = 1 << 3;
    private static final int WRITE = 1 << 4;
    private static final int CREATE = 1 << 5;
    private static final int DELETE = 1 << 6;
    private static final int ALTER = 1 << 7;
    private static final int DESCRIBE = 1 << 8;
    private static final int DESCRIBE_CONFIGS = 1 << 10;
    private static final int ALTER_CONFIGS = 1 << 11;
    private static final int IDEMPOTENT_WRITE = 1 << 12;

    private AllowedOperations() {}

    static int onTopic(TopicLookup topics, String name) {
        return DESCRIBE
                | DESCRIBE_CONFIGS
                | (topics.may(name, TopicAccess.CONSUME) ? READ : 0)
                | (topics.may(name, TopicAccess.PUBLISH) ? WRITE : 0)
                | (topics.may(name, TopicAccess.MANAGE) ? CREATE | DELETE | ALTER | ALTER_CONFIGS : 0);
    }

    static int onCluster(KafkaClient client) {
        Permissions key = client.principal().permissions();
        return DESCRIBE
                | DESCRIBE_CONFIGS
                | (key.mayPublishIn(client.group()) ? IDEMPOTENT_WRITE : 0)
                | (key.mayManage(client.group(), "*") ? CREATE | ALTER_CONFIGS : 0);
    }
}
