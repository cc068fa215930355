package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * The permissions of an API key for the groups and queues of its tenant. They are compiled, so that they are cheap
 * enough to check for every section of a publish. Immutable.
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

    /** The MQTT topics that it may publish to without {@link #mayPublish}. */
    default TopicRules publishTopics() {
        return TopicRules.NONE;
    }

    /** The MQTT topics that it may subscribe to without {@link #mayConsume}. */
    default TopicRules consumeTopics() {
        return TopicRules.NONE;
    }

    /**
     * Returns permissions that cover all of {@link TopicRules#QUEUE} instead of some of its MQTT topics. The caller
     * must then check each topic itself.
     */
    default Permissions withAllTopics() {
        return this;
    }

    /** Whether it may use, see and fence the transactional ids of that group. */
    default boolean mayTransactIn(String group) {
        return mayPublishIn(group) || mayManage(group, "*");
    }
}
