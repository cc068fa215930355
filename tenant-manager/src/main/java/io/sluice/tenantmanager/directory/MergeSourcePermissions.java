package io.sluice.tenantmanager.directory;

import io.sluice.protocol.Partitions;
import io.sluice.queuegroups.api.QueueSurvey;
import io.sluice.tenantmanager.api.Permissions;
import io.sluice.tenantmanager.api.Principal;
import io.sluice.tenantmanager.api.TopicRules;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.GroupRecord;
import io.sluice.tenantmanager.control.tenants.QueueRecord;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.util.List;

/**
 * Wraps an API key's permissions, so that a merge source is checked under the name of the queue into which it is
 * merged. If a deleted queue {@code NAME} is undeleted after a new queue has taken its name, it can return as the
 * <em>merge source</em> {@code amq.merging.NAME}, whose messages are then moved into {@code NAME}. Without this
 * wrapper, a permission for {@code a*} would match every merge source, and so reach the messages of any queue. Safe for
 * any thread.
 */
record MergeSourcePermissions(Permissions granted, ControlState state, String tenant) implements Permissions {

    static Principal of(Principal key, ControlState state) {
        return new Principal(
                key.tenantId(),
                key.tenant(),
                key.keyName(),
                new MergeSourcePermissions(key.permissions(), state, key.tenant()),
                key.subject());
    }

    /**
     * Returns the queue name whose permission applies. Only a name with the prefix of merge sources is looked up, which
     * keeps the check cheap for other queues.
     */
    private String resolve(String group, String name) {
        TenantRecord owner = QueueSurvey.isMergeName(name) ? state.tenant(tenant) : null;
        GroupRecord home = owner == null ? null : owner.groups().get(Partitions.home(group));
        QueueRecord queue = home == null ? null : home.queues().get(name);
        return queue != null && queue.role().hasOrigin() ? queue.role().origin() : name;
    }

    @Override
    public boolean mayPublish(String group, String queue) {
        return granted.mayPublish(group, resolve(group, queue));
    }

    @Override
    public boolean mayConsume(String group, String queue) {
        return granted.mayConsume(group, resolve(group, queue));
    }

    @Override
    public boolean mayManage(String group, String queue) {
        return granted.mayManage(group, resolve(group, queue));
    }

    @Override
    public boolean mayPublishIn(String group) {
        return granted.mayPublishIn(group);
    }

    @Override
    public boolean mayConsumeIn(String group) {
        return granted.mayConsumeIn(group);
    }

    @Override
    public boolean mayManageKeys() {
        return granted.mayManageKeys();
    }

    @Override
    public List<String> texts() {
        return granted.texts();
    }

    @Override
    public TopicRules publishTopics() {
        return granted.publishTopics();
    }

    @Override
    public TopicRules consumeTopics() {
        return granted.consumeTopics();
    }

    @Override
    public Permissions withAllTopics() {
        return new MergeSourcePermissions(granted.withAllTopics(), state, tenant);
    }
}
