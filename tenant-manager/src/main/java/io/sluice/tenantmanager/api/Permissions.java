package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * Checks what an API key may do with the queue groups and queues of its tenant. The permissions are parsed in advance,
 * so the checks are cheap enough to run on every publish. Immutable.
 */
public interface Permissions {
    boolean mayPublish(String group, String queue);

    /** Returns whether the key may publish to at least one queue name in the group, even if no such queue exists. */
    boolean mayPublishIn(String group);

    boolean mayConsume(String group, String queue);

    /** Returns whether the key may consume from at least one queue name in the group. */
    boolean mayConsumeIn(String group);

    /**
     * Returns whether the key may create, change and delete the queue. The queue {@code *} stands for the whole group.
     */
    boolean mayManage(String group, String queue);

    /** Returns whether the key may create and revoke API keys. */
    boolean mayManageKeys();

    /** Returns the permissions in their textual form, for {@link Credential.Vouched}. */
    List<String> texts();

    /** Returns the filters of the MQTT topics that the key may publish to even if {@link #mayPublish} is false. */
    default TopicRules publishTopics() {
        return TopicRules.NONE;
    }

    /** Returns the filters of the MQTT topics that the key may subscribe to even if {@link #mayConsume} is false. */
    default TopicRules consumeTopics() {
        return TopicRules.NONE;
    }

    /**
     * Returns permissions that allow access to the whole of {@link TopicRules#QUEUE}, the one queue that stores all
     * MQTT topics. The caller must then check each topic against {@link #publishTopics} and {@link #consumeTopics}
     * itself.
     */
    default Permissions withAllTopics() {
        return this;
    }

    /** Returns whether the key may use, list and fence Kafka's transactional ids in that queue group. */
    default boolean mayTransactIn(String group) {
        return mayPublishIn(group) || mayManage(group, "*");
    }
}
