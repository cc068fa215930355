package io.sluice.tenantmanager.service.clients;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.protocol.QueueAddress;
import io.sluice.protocol.QueueOption;
import io.sluice.protocol.RedriveState;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.QueueAdmin;
import io.sluice.tenantmanager.api.QueueAdmin.Caller;
import io.sluice.tenantmanager.api.QueueAdmin.LastRedrive;
import io.sluice.tenantmanager.api.QueueAdmin.Redrive;
import io.sluice.tenantmanager.api.QueueAdmin.Settings;
import io.sluice.tenantmanager.api.QueueView;
import io.sluice.tenantmanager.api.Verdict;
import io.sluice.tenantmanager.fakes.AdminServer;
import io.sluice.tenantmanager.fakes.MemoryLogNode;
import io.vertx.core.Future;
import io.vertx.core.Vertx;
import io.vertx.core.json.JsonObject;
import io.vertx.junit5.VertxTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

@VertxTest
class QueueAdminIT {
    private static final Settings NOTHING = new Settings(Map.of(), Map.of());
    private static final QueueAddress PAID = QueueAddress.of("orders/paid");

    private AdminServer server;
    private QueueAdmin queues;
    private Caller caller;

    @BeforeEach
    void start(Vertx vertx) throws Exception {
        server = new AdminServer(vertx, new MemoryLogNode());
        queues = server.manager.queueAdmin();
        caller = onboard("acme");
    }

    @AfterEach
    void stop() throws Exception {
        server.close();
    }

    private Caller onboard(String tenant) throws Exception {
        JsonObject made = server.put(
                        "/tenants/" + tenant,
                        "{'limits':{'queues':3},'groups':[{'name':'orders','queues':[{'name':'hidden'}]}],"
                                + "'keys':[{'name':'app','permissions':['manage:orders/p*']}]}")
                .json();
        String secret = made.getJsonArray("keys").getJsonObject(0).getString("key");
        AuthResult login = server.manager.directory().authenticate(new Credential.Key(tenant, secret));
        return new Caller(((AuthResult.Granted) login).principal(), "10.0.0.7");
    }

    private static ErrorCode refusal(Future<Verdict> answer) throws Exception {
        return ((Verdict.Refused) answer.await(60, TimeUnit.SECONDS)).code();
    }

    private static void admitted(Future<Verdict> answer) throws Exception {
        assertThat(answer.await(60, TimeUnit.SECONDS)).isEqualTo(Verdict.ADMITTED);
    }

    private QueueView view(Caller of) {
        return Objects.requireNonNull(server.manager.directory().tenant(of.key().tenantId()))
                .groups()
                .get("orders")
                .queues()
                .get("paid");
    }

    @Test
    void aQueueIsMadeChangedPurgedAndDeletedAsOverV1() throws Exception {
        admitted(queues.create(caller, PAID, new Settings(Map.of("ttlMs", 5_000), Map.of("team", "a"))));
        assertThat(view(caller).options().get(QueueOption.TTL_MS)).isEqualTo(5_000);
        assertThat(view(caller).labels()).isEqualTo(Map.of("team", "a"));

        admitted(queues.create(caller, PAID, new Settings(Map.of("ttlMs", 5_000), Map.of())));
        assertThat(refusal(queues.create(caller, PAID, new Settings(Map.of("ttlMs", 1), Map.of()))))
                .isEqualTo(ErrorCode.ALREADY_EXISTS);

        admitted(queues.change(caller, PAID, new Settings(Map.of("ttlMs", 1), Map.of())));
        assertThat(view(caller).options().get(QueueOption.TTL_MS)).isEqualTo(1);
        assertThat(queues.count(caller, PAID).await(60, TimeUnit.SECONDS))
                .isEqualTo(new QueueAdmin.Counts(Verdict.ADMITTED, 3, 1, 2));

        admitted(queues.purge(caller, PAID));
        assertThat(server.shards.calls("purgeQueue")).hasSize(1);
        admitted(queues.delete(caller, PAID));
        assertThat(view(caller)).isNull();
        assertThat(refusal(queues.change(caller, PAID, NOTHING))).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(refusal(queues.count(caller, PAID).map(QueueAdmin.Counts::verdict)))
                .isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(server.get("/audit").raw().body()).contains("key app", "10.0.0.7", "create queue", "delete queue");
    }

    @Test
    void deadLettersAreSentBackOnceAtATime() throws Exception {
        QueueAddress dead = QueueAddress.of("orders/pdead");
        admitted(queues.create(caller, PAID, NOTHING));
        admitted(queues.create(caller, dead, NOTHING));
        assertThat(refusal(queues.redrive(caller, dead, "", 0)))
                .as("they may come from any queue of the group")
                .isEqualTo(ErrorCode.FORBIDDEN);
        admitted(queues.redrive(caller, dead, "paid", 100));
        server.shards.redrive(RedriveState.RUNNING);
        assertThat(refusal(queues.redrive(caller, dead, "paid", 0))).isEqualTo(ErrorCode.ALREADY_EXISTS);
        assertThat(queues.lastRedrive(caller, dead).await(60, TimeUnit.SECONDS))
                .isEqualTo(
                        new LastRedrive(Verdict.ADMITTED, new Redrive("paid", 100, 1_000, 2, 5, RedriveState.RUNNING)));
        admitted(queues.stopRedrive(caller, dead));
        assertThat(server.shards.calls("redrive")).hasSize(2);
        assertThat(refusal(queues.redrive(caller, dead, "pdead", 0))).isEqualTo(ErrorCode.BAD_FRAME);
        assertThat(refusal(queues.redrive(caller, QueueAddress.of("orders/pnone"), "", 0)))
                .isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(refusal(queues.stopRedrive(caller, QueueAddress.of("orders/hidden"))))
                .isEqualTo(ErrorCode.FORBIDDEN);
    }

    @Test
    void aKeyChangesOnlyWhatItMayManage() throws Exception {
        QueueAddress hidden = QueueAddress.of("orders/hidden");
        Settings toHidden = new Settings(Map.of("deadLetterQueue", "hidden"), Map.of());

        for (Future<Verdict> answer : List.of(
                queues.create(caller, QueueAddress.of("orders/new"), NOTHING),
                queues.create(caller, PAID, toHidden),
                queues.change(caller, hidden, NOTHING),
                queues.purge(caller, hidden),
                queues.delete(caller, hidden))) {
            assertThat(refusal(answer)).isEqualTo(ErrorCode.FORBIDDEN);
        }
        assertThat(server.shards.calls("purgeQueue")).isEmpty();
    }

    @Test
    void quotasHoldAndOtherTenantsNoticeNothing() throws Exception {
        Caller other = onboard("other");
        admitted(queues.create(caller, PAID, NOTHING));
        admitted(queues.create(caller, QueueAddress.of("orders/p2"), NOTHING));

        assertThat(refusal(queues.create(caller, QueueAddress.of("orders/p3"), NOTHING)))
                .isEqualTo(ErrorCode.QUOTA_EXCEEDED);
        assertThat(refusal(queues.create(caller, PAID, new Settings(Map.of("nonsense", 1), Map.of()))))
                .isEqualTo(ErrorCode.BAD_FRAME);
        assertThat(view(other)).isNull();
    }

    @Test
    void aTenantHasOnlyAFewRequestsOpenAtOnce() throws Exception {
        server.shards.confirmTogether(100);
        List<Future<Verdict>> open = new ArrayList<>();
        for (int i = 0; i < 8; i++) {
            open.add(queues.create(caller, PAID, NOTHING));
        }

        assertThat(refusal(queues.create(caller, PAID, NOTHING))).isEqualTo(ErrorCode.THROTTLED);
        assertThat(refusal(open.get(0))).as("its shard does not confirm it").isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void theDirectoryTellsADeletedGroupFromOneThatExists() throws Exception {
        var directory = server.manager.directory();
        long tenantId = caller.key().tenantId();
        long groupId = directory.tenant(tenantId).groups().get("orders").groupId();
        assertThat(directory.wasDeleted(tenantId, groupId)).isFalse();
        server.delete("/tenants/acme/groups/orders");
        assertThat(directory.wasDeleted(tenantId, groupId)).isTrue();
    }

    @Test
    void aRedriveSaysWhyDeadLettersOfAStreamStay() throws Exception {
        server.manager.enter("n1", List.of("n1"), 1, 1, false).await(60, TimeUnit.SECONDS);
        String path = "/tenants/acme/groups/orders/queues/";
        assertThat(server.put(path + "history", "{'form':'stream','deadLetterQueue':'hidden'}")
                        .status())
                .isEqualTo(201);
        admitted(queues.create(caller, PAID, NOTHING));
        assertThat(server.post(path + "hidden/redrive", "{}").raw().body()).contains("cannot be redriven into it");
        assertThat(server.shards.calls("redrive")).isEmpty();
        assertThat(server.post(path + "hidden/redrive", "{'to':'paid'}").status())
                .isEqualTo(200);
    }
}
