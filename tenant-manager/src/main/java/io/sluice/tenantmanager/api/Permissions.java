package io.sluice.tenantmanager.api;

import java.util.List;

/**
 * What a key may do with which queues of its tenant. Immutable; answers come from a compiled form, quick enough for
 * every publish section.
 */
public interface Permissions {
    boolean mayPublish(String group, String queue);

    /** Whether there is a queue name in the group to which it may publish, whether or not a queue has it. */
    boolean mayPublishIn(String group);

    boolean mayConsume(String group, String queue);

    /** Whether there is a queue name in the group that it may consume. */
    boolean mayConsumeIn(String group);

    /** Whether it may make, change and delete the queue; with queue {@code *}, the group and all that is in it. */
    boolean mayManage(String group, String queue);

    /** Whether it may make and revoke keys. */
    boolean mayManageKeys();

    /** As they were granted, for {@link Credential.Vouched}. */
    List<String> texts();

    /** The MQTT topics that it may publish to without {@link #mayPublish}. */
    default TopicRules publishTopics() {
        return TopicRules.NONE;
    }

    /** The MQTT topics that it may subscribe to without {@link #mayConsume}. */
    default TopicRules consumeTopics() {
        return TopicRules.NONE;
    }

    /** These permissions with all of {@link TopicRules#QUEUE} in place of a part of it, for a caller that checks. */
    default Permissions withAllTopics() {
        return this;
    }

    /** Whether it may use, see and fence the transactional ids of that group. */
    default boolean mayTransactIn(String group) {
        return mayPublishIn(group) || mayManage(group, "*");
    }
}
