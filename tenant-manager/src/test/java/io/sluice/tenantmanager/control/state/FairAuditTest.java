package io.sluice.tenantmanager.control.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class FairAuditTest {
    private static final int FULL = Bounds.AUDIT_RECORDS_PER_TENANT;

    private ControlState state = new ControlState();
    private long index;

    FairAuditTest() {
        int version = FormatFeature.FAIR_AUDIT.since();
        apply(AuditRecord.NODES, new NodeCommand.EnterNode("n1", version, List.of("n1"), 2, 1, List.of(), false));
        apply("admin", Commands.tenant("acme", Commands.group("g", Commands.queue("q"))));
        makeKey("admin", "app");
        makeKey("key app", "sensor");
    }

    private ControlResult apply(String who, ControlCommand command) {
        return new ControlMachine(state)
                .apply(++index, new ControlEntry(index, who, "127.0.0.1", "r-" + index, command))
                .result();
    }

    private void makeKey(String who, String name) {
        var key = new ControlCommand.KeySpec(name, "%064x".formatted(index), List.of("manage:keys"));
        assertThat(apply(who, new ControlCommand.AddKey("acme", key, null))).isInstanceOf(ControlResult.Done.class);
    }

    private void change(String who, String tenant) {
        apply(who, new ControlCommand.Note("put exchange", tenant + ":g", "x" + index));
    }

    private void changeNothing(String who) {
        apply(who, new ControlCommand.RevokeKey("acme", "none", false));
        apply(who, Commands.tenant("acme"));
    }

    private static void repeat(int count, IntConsumer step) {
        IntStream.range(0, count).forEach(step);
    }

    private List<AuditRecord> records() {
        return List.copyOf(state.audit().values());
    }

    private List<AuditRecord> of(String who) {
        return records().stream().filter(record -> record.who().equals(who)).toList();
    }

    @Test
    void aRequestThatChangesNothingDisplacesNothingAndGivesWayFirst() {
        repeat(FULL - 11, i -> change("key app", "acme"));
        repeat(5, i -> changeNothing("key sensor"));
        List<AuditRecord> full = records();
        List<AuditRecord> changes = of("key app");

        repeat(FULL, i -> changeNothing("key app"));
        assertThat(records()).isEqualTo(full);

        repeat(10, i -> change("key app", "acme"));
        assertThat(of("key sensor")).isEmpty();
        assertThat(records()).containsAll(changes);
    }

    @Test
    void theSameHoldsForOperators() {
        repeat(Bounds.AUDIT_RECORDS, i -> change("busy", "acme"));
        List<AuditRecord> full = records();
        changeNothing("admin");

        assertThat(records()).isEqualTo(full);
        assertThat(of("admin")).hasSize(2);
    }

    @Test
    void theKeyWithMostRecordsGivesWayWithItsCommonestAction() {
        repeat(30, i -> change("key app", "acme"));
        apply("key sensor", new ControlCommand.DeleteQueue("acme", "g", "q"));
        List<AuditRecord> before = records();

        repeat(3 * FULL, i -> change("key sensor", "acme"));

        assertThat(records()).containsAll(before);
        assertThat(of("key sensor")).hasSize(FULL - 31);
        assertThat(state.audit().lastEntry().getValue().timeMs()).isEqualTo(index);
    }

    @Test
    void aKeyGainsNoRoomByMakingOthers(@TempDir Path folder) throws IOException {
        repeat(30, i -> change("key app", "acme"));
        List<AuditRecord> before = records();
        for (int i = 0; i < FULL; i++) {
            makeKey("key sensor", "child" + i);
            makeKey("key child" + i, "grandchild" + i);
            apply("key sensor", new ControlCommand.RevokeKey("acme", "child" + i, false));
            change("key grandchild" + i, "acme");
            change("key rule (device" + i + ")", "acme");
            if (i == FULL / 2) {
                List<AuditRecord> stored = records();
                new SnapshotFile().capture(state).write(folder);
                state = new ControlState();
                new SnapshotFile().restore(state, folder);
                assertThat(records()).isEqualTo(stored);
            }
        }
        // The family of app, the keys of revoked makers and the rule have a third each; app has half of its third.
        assertThat(of("key app")).hasSizeGreaterThanOrEqualTo(FULL / 6).contains(before.get(3));
    }

    @Test
    void repeatedPurgesDisplaceOnlyEachOther() {
        repeat(FULL - 3, i -> change("key app", "acme"));
        apply("key sensor", new ControlCommand.PurgeQueue("acme", "g", "q"));
        List<AuditRecord> before = records();

        repeat(FULL, i -> apply("key sensor", new ControlCommand.PurgeQueue("acme", "g", "q")));

        assertThat(records()).containsAll(before);
        assertThat(of("key sensor")).hasSize(2).last().returns(index, AuditRecord::timeMs);
    }

    @Test
    void theTenantWithMostRecordsGivesWay() {
        repeat(20, i -> change("key app", "acme"));
        List<AuditRecord> before = records();

        repeat(Bounds.AUDIT_RECORDS_OF_TENANTS + 500, i -> change("key other", "tenant" + i % 150));

        assertThat(records()).containsAll(before).hasSize(3 + Bounds.AUDIT_RECORDS_OF_TENANTS);
    }

    @Test
    void erasuresThatATenantCausesTakeItsOwnRoom() {
        repeat(2 * FULL, i -> apply(AuditRecord.NODES, new ControlCommand.Note("erase deleted", "acme", "q" + i)));

        assertThat(records()).hasSize(3 + FULL);
    }
}
