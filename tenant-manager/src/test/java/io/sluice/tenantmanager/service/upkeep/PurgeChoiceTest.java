package io.sluice.tenantmanager.service.upkeep;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.control.identity.ClientTrust;
import io.sluice.tenantmanager.control.limits.LimitSettings;
import io.sluice.tenantmanager.control.tenants.DeletedTenant;
import io.sluice.tenantmanager.control.tenants.GraceTerms;
import io.sluice.tenantmanager.control.tenants.Offboarding;
import io.sluice.tenantmanager.control.tenants.TenantContents;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import io.sluice.tenantmanager.service.upkeep.PurgeChoice.Kept;
import io.sluice.tenantmanager.service.upkeep.PurgeChoice.Purge;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Each tenant takes 1 GB of heap, and the deleted ones may take half of the free heap. */
class PurgeChoiceTest {
    private static final long GB = 1L << 30;
    private final Kept small = deleted("small", 1, 10, 1_000);
    private final Kept large = deleted("large", 2, 50_000_000, 50 * GB);

    private static Kept deleted(String name, long atMs, long messages, long bytes) {
        return deleted(name, atMs, new TenantContents(messages, bytes), 100, new GraceTerms(false, 0));
    }

    private static Kept chosen(String name, long atMs, long messages, long bytes) {
        return deleted(name, atMs, new TenantContents(messages, bytes), 100, new GraceTerms(true, 0));
    }

    private static Kept deleted(
            String name, long atMs, TenantContents contents, long keepMs, @Nullable GraceTerms terms) {
        TenantRecord tenant = new TenantRecord(
                atMs,
                atMs,
                name,
                "",
                "free",
                LimitSettings.NONE,
                1,
                false,
                new TreeMap<>(),
                new TreeMap<>(),
                0,
                0,
                null,
                null);
        return new Kept(
                new DeletedTenant(
                        tenant, atMs, "admin", atMs + keepMs, contents, ClientTrust.NONE, null, -1, false, terms),
                contents.messages(),
                GB);
    }

    private static List<String> purges(long nowMs, long freeGb, boolean diskShort, Kept... kept) {
        return describe(
                PurgeChoice.of(List.of(kept), null, nowMs, new PurgeChoice.Capacity(freeGb * GB, GB, GB, diskShort)));
    }

    /** There is heap for two tenants. */
    private static List<String> ifAdded(Kept added, Kept... kept) {
        return describe(PurgeChoice.of(List.of(kept), added, 0, new PurgeChoice.Capacity(4 * GB, GB, GB, false)));
    }

    private static List<String> describe(List<Purge> purges) {
        return purges.stream()
                .map(each -> each.kept().tenant().record().name() + ": " + each.reason())
                .toList();
    }

    @Test
    void aTenantOfAnySizeIsKeptForItsGracePeriod() {
        assertThat(purges(100, 100, false, small, large)).isEmpty();
        assertThat(purges(101, 100, false, small, large)).containsExactly("small: grace period ended");
    }

    @Test
    void onlyTenantsThatFreeEnoughGoEarly() {
        assertThat(purges(0, 100, true, small)).isEmpty();
        assertThat(purges(0, 100, true, small, large)).containsExactly("large: disk space needed");
        assertThat(purges(0, 100, false, small, large, deleted("next", 3, 1, 2 * GB)))
                .containsExactly("large: disk space needed");
        assertThat(purges(0, 2, false, small, large)).containsExactly("small: memory needed for queues");
    }

    @Test
    void theNumberOfMessagesTakesNoRoom() {
        assertThat(purges(0, 100, false, small, large, deleted("next", 3, 50_000_000, 1)))
                .isEmpty();
    }

    @Test
    void tenantsWithTheFewestMessagesGoFirstButNotTheLatestOne() {
        Kept[] kept = {
            small, deleted("few", 2, 2, 2), deleted("old", 3, 0, 0), deleted("latest", 4, 1, 1), deleted("new", 5, 0, 0)
        };
        assertThat(purges(0, 2, false, kept))
                .extracting(each -> each.split(":", 2)[0])
                .containsExactly("old", "new", "few", "small");
    }

    @Test
    void aChosenGracePeriodEndsOnlyWithItsTime() {
        Kept customer = chosen("customer", 1, 5, 50 * GB);
        assertThat(purges(100, 0, true, customer, chosen("empty", 2, 0, 0))).isEmpty();
        assertThat(purges(0, 2, false, customer, small)).containsExactly("small: memory needed for queues");
        assertThat(purges(101, 100, false, customer)).containsExactly("customer: grace period ended");
    }

    @Test
    void anUnusualGracePeriodOfAnEarlierFormatCountsAsChosen() {
        Kept month = deleted("month", 1, TenantContents.NONE, 4 * Offboarding.DEFAULT_KEEP_MS, null);
        Kept week = deleted("week", 2, TenantContents.NONE, Offboarding.DEFAULT_KEEP_MS, null);
        assertThat(purges(0, 0, false, month, week)).containsExactly("week: memory needed for queues");
    }

    @Test
    void aNewDeletionDisplacesOnlyTenantsWithoutAChosenGracePeriod() {
        Kept first = chosen("first", 1, 0, 0);
        assertThat(ifAdded(chosen("new", 9, 1, 1), first, large)).containsExactly("large: memory needed for queues");
        assertThat(ifAdded(deleted("new", 9, 0, 0), first, large)).containsExactly("new: memory needed for queues");
        assertThat(ifAdded(chosen("new", 9, 5, 5), first, chosen("second", 2, 0, 0)))
                .containsExactly("new: memory needed for queues");
    }

    @Test
    void anEmptyTenantWithAChosenGracePeriodDisplacesOnlyEmptyTenants() {
        Kept empty = chosen("new", 9, 0, 0);
        assertThat(ifAdded(empty, small, large)).containsExactly("new: memory needed for queues");
        assertThat(ifAdded(empty, small, deleted("old", 3, 0, 0))).containsExactly("old: memory needed for queues");
    }

    @Test
    void chosenGracePeriodsAreBlamedOnlyIfTheTenantWouldFitWithoutThem() {
        List<Kept> kept = List.of(chosen("tiny", 1, 1, 1));
        assertThat(PurgeChoice.fitsWithoutGuaranteed(kept, large, 0, new PurgeChoice.Capacity(9 * GB, GB, GB, true)))
                .isFalse();
        assertThat(PurgeChoice.fitsWithoutGuaranteed(kept, large, 0, new PurgeChoice.Capacity(GB, GB, GB, false)))
                .isFalse();
        assertThat(PurgeChoice.fitsWithoutGuaranteed(kept, large, 0, new PurgeChoice.Capacity(2 * GB, GB, GB, false)))
                .isTrue();
    }
}
