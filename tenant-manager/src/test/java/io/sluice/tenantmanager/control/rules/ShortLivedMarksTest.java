package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatFeature;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand.PurgeTenant;
import io.sluice.tenantmanager.control.command.OffboardingCommand.RetireTenant;
import io.sluice.tenantmanager.control.command.OffboardingCommand.UndeleteTenant;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.state.AuditRecord;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.PurgeReceipt;
import io.sluice.tenantmanager.control.tenants.ShortLived;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ShortLivedMarksTest {
    private ControlState state = new ControlState();
    private long index;
    private long nowMs;

    private void form(int version) {
        apply(AuditRecord.NODES, new NodeCommand.EnterNode("n1", version, List.of("n1"), 2, 1, List.of(), false));
    }

    private void apply(String who, ControlCommand command) {
        new ControlMachine(state).apply(++index, new ControlEntry(++nowMs, who, "", "", command));
    }

    /** Creates a tenant, changes it that often as an operator and with a key, and deletes it. */
    private DeletedTenant live(String name, long lifeMs, int changeCount, long messages) {
        apply("admin", Commands.tenant(name));
        for (int i = 0; i < changeCount; i++) {
            apply("admin", new ControlCommand.Note("put exchange", name + ":g", "x" + i));
            apply("key app", new ControlCommand.Note("put exchange", name + ":g", "y" + i));
        }
        nowMs += lifeMs;
        apply("admin", new RetireTenant(name, Offboarding.DEFAULT_KEEP_MS, new TenantContents(messages, messages)));
        return state.offboarding().kept().lastEntry().getValue();
    }

    private void purge(DeletedTenant deleted) {
        apply(
                AuditRecord.NODES,
                new PurgeTenant(deleted.record().name(), deleted.record().account(), deleted.deletedMs(), "due", null));
    }

    private List<AuditRecord> records() {
        return List.copyOf(state.audit().values());
    }

    @Test
    void testTenantsEvictOnlyEachOthersAuditRecords(@TempDir Path folder) throws IOException {
        form(FormatFeature.KEPT_GRACE.since());
        purge(live("ci", ShortLived.MAX_LIFE_MS, 90, 0));
        purge(live("trial", 0, 90, 500));
        List<AuditRecord> ofCustomers = records();

        for (int i = 0; i < Bounds.AUDIT_RECORDS / 50 + 5; i++) {
            purge(live("test-" + i, 0, 51, i % 2));
            if (i == 100) {
                new SnapshotFile().capture(state).write(folder);
                state = new ControlState();
                new SnapshotFile().restore(state, folder);
            }
        }

        assertThat(state.audit()).hasSize(Bounds.AUDIT_RECORDS + Bounds.AUDIT_RECORDS_OF_TENANTS);
        assertThat(records().subList(0, ofCustomers.size())).isEqualTo(ofCustomers);
    }

    @Test
    void marksBelongToTheTenantAndNotToItsName() {
        form(FormatFeature.KEPT_GRACE.since());
        DeletedTenant customer = live("acme", ShortLived.MAX_LIFE_MS, 1, 0);
        DeletedTenant mistake = live("acme", 0, 1, 3);
        assertThat(marked()).hasSize(4);

        apply("admin", new UndeleteTenant("other", mistake.record().account()));
        purge(customer);
        assertThat(marked()).isEmpty();

        purge(live("acme", 0, 0, 0));
        assertThat(marked()).containsExactly("put tenant", "delete tenant", "purge tenant");
        assertThat(state.offboarding().receipts().values())
                .extracting(PurgeReceipt::shortLivedMessages)
                .containsExactly(null, 0L);
    }

    @Test
    void anEarlierFormatHasNoMarks() {
        form(FormatFeature.KEPT_GRACE.since() - 1);
        purge(live("test", 0, 1, 0));
        assertThat(marked()).isEmpty();
        assertThat(state.offboarding().receipts().firstEntry().getValue().shortLivedMessages())
                .isNull();
    }

    private List<String> marked() {
        return records().stream()
                .filter(each -> each.shortLivedMessages() != null)
                .map(AuditRecord::action)
                .toList();
    }

    @Test
    void testTenantsEvictOnlyEachOthersReceipts() {
        Offboarding offboarding = state.offboarding();
        offboarding.add(receipt(1, null));
        offboarding.add(receipt(2, 500L));
        for (long sequence = 3; sequence <= 10_002; sequence++) {
            offboarding.add(receipt(sequence, 1L));
        }
        assertThat(offboarding.receipts().headMap(6L).keySet()).containsExactly(1L, 2L, 5L);
    }

    @Test
    void aListThatIsFullOfCustomersStillTakesTheNewestReceipts() {
        Offboarding offboarding = state.offboarding();
        for (long sequence = 1; sequence <= 11_010; sequence++) {
            offboarding.add(receipt(sequence, sequence <= 10_000 ? null : Long.valueOf(0)));
        }
        assertThat(offboarding.receipts().firstKey()).isEqualTo(ShortLived.SPARED_COUNT + 1);
        assertThat(offboarding.receipts().ceilingKey(10_001L)).isEqualTo(10_011);
    }

    private static PurgeReceipt receipt(long sequence, @Nullable Long shortLivedMessages) {
        return new PurgeReceipt(sequence, "t", 1, 0, "", 0, "", "", 0, 0, 0, null, shortLivedMessages);
    }
}
