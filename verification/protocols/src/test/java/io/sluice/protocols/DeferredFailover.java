package io.sluice.protocols;

import static io.sluice.protocols.DeferringTenant.QUEUE;
import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.testsupport.Eventually;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.stream.Stream;

/** Scheduled and prepared messages survive a move, an export and a failover. */
final class DeferredFailover implements SharedKill.Scenario {
    @Override
    public void run(SharedKill shared) throws Exception {
        Account account = shared.newAccountInOtherShard();
        DeferringTenant tenant = new DeferringTenant(account);
        tenant.deferBothKinds();
        tenant.admin("POST", QUEUE + "/schedules", "{'id':'r','cron':'@yearly','start':'2099-01-01T00:00:00Z'}");
        List<JsonObject> before = tenant.lists();
        Archives archives = new Archives(account.node());
        int shard = SharedKill.SHARD;
        Eventually.gets(() -> tenant.admin("GET", "/groups/g", "").getInteger("shard") == shard
                || account.admin(
                                "POST",
                                "/groups/g/move",
                                JsonObject.of("shard", shard).encode())
                        .isEmpty());
        Eventually.gets(() -> archives.get("pending?tenant=" + account.name())
                .getJsonArray("pending")
                .isEmpty());
        assertThat(tenant.lists()).isEqualTo(before);

        String copy = account.name() + "-copy";
        byte[] archive = archives.export(account.name());
        Eventually.gets(() -> archives.get("tenants?limit=1000").encode().contains(copy)
                || !archives.upload(archive, copy, 201).isEmpty());
        assertThat(Stream.of("/scheduled", "/prepared")
                        .map(list -> Eventually.gets(() -> archives.get("tenants/" + copy + QUEUE + list))))
                .isEqualTo(before);

        assertThat(archives.get("tenants/" + copy + QUEUE + "/schedules").encode())
                .contains("@yearly");
        shared.kill();
        assertThat(tenant.lists()).isEqualTo(before);
        assertThat(tenant.admin("POST", QUEUE + "/scheduled/cancel", "{'id':'s1'}")
                        .getString("outcome"))
                .isEqualTo("cancelled");
        tenant.assertCommitDelivers();
        tenant.admin("POST", QUEUE + "/scheduled/make-due", "{'id':'r'}");
        Eventually.gets(
                () -> tenant.admin("GET", QUEUE + "/schedules", "").encode().contains("\"occurrences\":1"));
    }
}
