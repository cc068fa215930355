package io.sluice.gateway.spi.session;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.gateway.testkit.AdapterRig;
import io.sluice.gateway.testkit.FakeQueueAdmin;
import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.GroupForm;
import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.Verdict;
import io.vertx.core.Future;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class QueueCreationTest {
    private static final QueueAddress QUEUE = QueueAddress.of("shop/orders");

    private final AdapterRig rig = new AdapterRig();
    private final AuthResult.Granted login =
            (AuthResult.Granted) rig.tenants.authenticate(new Credential.Key("acme", AdapterRig.KEY));
    private final QueueCreation creation = new QueueCreation(
            rig.tenants,
            rig.admin,
            new QueueAdmin.Caller(login.principal(), "127.0.0.1"),
            QUEUE,
            new QueueAdmin.Settings(Map.of(), Map.of("origin", "test")));

    @Test
    void createsTheGroupAndTheQueue() {
        assertThat(creation.attempt().result()).isEqualTo(Verdict.ADMITTED);
        assertThat(groupForm()).isEqualTo(GroupForm.STREAM);
        assertThat(rig.tenants.queue(AdapterRig.ACME, QUEUE).labels()).containsEntry("origin", "test");
    }

    @Test
    void createGivesTheGroupItsTypeAndChecksNoQuota() {
        assertThat(creation.create(GroupForm.TOPIC).result()).isEqualTo(Verdict.ADMITTED);
        assertThat(groupForm()).isEqualTo(GroupForm.TOPIC);
        assertThat(rig.admin.checkCount).isZero();
    }

    @Test
    void refusesAQueueThatExistedBeforeTheFirstAttempt() {
        rig.admin.makeQueue(QUEUE.toString(), Map.of());
        assertRefused(ErrorCode.ALREADY_EXISTS);
        assertThat(rig.admin.checkCount).isZero();
    }

    @Test
    void isNotReadyUntilTheDirectoryHasTheQueue() {
        rig.admin.queueFaults.add(Future.succeededFuture(Verdict.ADMITTED));
        rig.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.ALREADY_EXISTS));
        assertThat(creation.attempt().result()).isEqualTo(QueueChangeScheduler.NOT_READY);
        assertThat(creation.attempt().result()).isEqualTo(QueueChangeScheduler.NOT_READY);

        rig.admin.makeQueue(QUEUE.toString(), Map.of());
        assertThat(creation.attempt().result()).isEqualTo(Verdict.ADMITTED);
        assertThat(rig.tenants.queue(AdapterRig.ACME, QUEUE).labels()).isEmpty();
    }

    @Test
    void refusesAQueueThatAClientOfAnotherNodeHasCreatedFirst() {
        rig.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.ALREADY_EXISTS));
        assertThat(creation.attempt().result()).isEqualTo(QueueChangeScheduler.NOT_READY);

        rig.admin.makeQueue(QUEUE.toString(), Map.of());
        assertRefused(ErrorCode.ALREADY_EXISTS);
    }

    @Test
    void returnsTheRefusalOfEachStep() {
        rig.admin.groupFaults.add(FakeQueueAdmin.refused(ErrorCode.FORBIDDEN));
        rig.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.CONFLICT));
        assertRefused(ErrorCode.FORBIDDEN);
        assertRefused(ErrorCode.CONFLICT);
        assertThat(rig.tenants.queue(AdapterRig.ACME, QUEUE)).isNull();
    }

    @Test
    void changesNothingIfTheQuotaIsUsedUp() {
        rig.admin.checkFaults.add(FakeQueueAdmin.refused(ErrorCode.QUOTA_EXCEEDED));
        assertRefused(ErrorCode.QUOTA_EXCEEDED);
        assertThat(rig.tenants.tenant(AdapterRig.ACME).group(QUEUE.group())).isNull();
    }

    @Test
    void ignoresAThrottledCheckAndDoesNotRepeatIt() {
        rig.admin.checkFaults.add(FakeQueueAdmin.refused(ErrorCode.THROTTLED));
        rig.admin.queueFaults.add(FakeQueueAdmin.refused(ErrorCode.UNAVAILABLE));
        assertRefused(ErrorCode.UNAVAILABLE);
        assertThat(creation.attempt().result()).isEqualTo(Verdict.ADMITTED);
        assertThat(rig.admin.checkCount).isOne();
    }

    private void assertRefused(ErrorCode code) {
        assertThat(creation.attempt().result())
                .isInstanceOfSatisfying(
                        Verdict.Refused.class,
                        refused -> assertThat(refused.code()).isEqualTo(code));
    }

    private GroupForm groupForm() {
        return rig.tenants.tenant(AdapterRig.ACME).group(QUEUE.group()).form();
    }
}
