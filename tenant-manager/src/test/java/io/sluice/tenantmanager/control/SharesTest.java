package io.sluice.tenantmanager.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.QueueAddress;
import io.sluice.tenantmanager.api.LinkView;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlCommand.QueueSpec;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.rules.DefinedLinks;
import io.sluice.tenantmanager.control.shares.Link;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.LinkViews;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SharesTest {
    private static final QueueAddress EVENTS = QueueAddress.of("g/events");

    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private final EntryCodec codec = new EntryCodec();

    /** Each command passes the form that it has in the log. */
    private ControlResult apply(ControlCommand command) {
        ControlResult result = machine.apply(
                        state.lastIndex() + 1, codec.decode(codec.encode(Commands.entry(1, command))))
                .result();
        state.verify();
        return result;
    }

    private void create(String tenant) {
        QueueSpec stream = new QueueSpec("events", Map.of("form", "stream"), Map.of());
        apply(Commands.tenant(tenant, Commands.group("g", stream, Commands.queue("inbox"))));
    }

    private ShareCommand.Extent extent() {
        return new ShareCommand.Extent(
                state.tenant("shop").parts("g", "events").get(0).queue().id(), List.of(1L), List.of(8L));
    }

    private ControlResult offer(String reader) {
        return apply(new ShareCommand.PutOffer("shop", "g", "events", reader, null, null, extent()));
    }

    private ControlResult accept(String owner, boolean waits) {
        return apply(new ShareCommand.PutLink("billing", owner, EVENTS, QueueAddress.of("g/inbox"), waits, extent()));
    }

    private List<Link> links() {
        return state.shares().of(state.tenant("billing").id()).links();
    }

    @BeforeEach
    void createTenants() {
        apply(new NodeCommand.EnterNode("n1", 6, List.of("n1"), 3, 1, List.of(), false));
        create("shop");
        create("billing");
    }

    @Test
    void offersAndLinksSurviveASnapshotThatOtherwiseDoesNotNameThem(@TempDir Path dir) throws Exception {
        SnapshotFile file = new SnapshotFile();
        assertThat(new String(file.encode(state.image()), StandardCharsets.UTF_8))
                .doesNotContain("shares");
        offer("billing");
        accept("shop", false);
        accept("nobody", true);

        file.capture(state).write(dir);
        ControlState restored = new ControlState();
        file.restore(restored, dir);

        assertThat(restored.shares().all()).hasSize(2).isEqualTo(state.shares().all());
        assertThat(new LinkViews(restored)
                        .of(state.tenant("billing").id(), links().get(0))
                        .state())
                .isEqualTo(LinkView.State.ACTIVE);
    }

    @Test
    void aTenantHasALimitedNumberOfEachAndAFreedSlotIsUsedAgain() {
        for (int i = 0; i < Bounds.OFFERS_PER_TENANT; i++) {
            assertThat(List.of(offer("t" + i), accept("t" + i, true))).allMatch(ControlResult.Done.class::isInstance);
        }
        assertThat(List.of(offer("more"), accept("more", true)))
                .allMatch(result -> ((ControlResult.Refused) result).reason() == ControlResult.Reason.QUOTA_EXCEEDED);
        assertThat(List.of(offer("t0"), accept("t0", true))).allMatch(ControlResult.Done.class::isInstance);

        apply(new ShareCommand.RemoveLink("billing", "t7:g/events"));
        accept("more", true);
        assertThat(links().get(links().size() - 1).slot()).isEqualTo(7);
    }

    @Test
    void aPurgedTenantLeavesNothingAndItsSuccessorInheritsNoOffer() {
        offer("billing");
        accept("shop", false);
        apply(new ControlCommand.DeleteTenant("billing"));
        create("billing");
        offer("billing");
        assertThat(accept("shop", false)).isInstanceOf(ControlResult.Refused.class);

        apply(new ControlCommand.DeleteTenant("shop"));
        assertThat(state.shares().all()).isEmpty();
    }

    @Test
    void aTargetThatGrewWhileItsLinkHadNoOfferIsAligned() {
        offer("billing");
        accept("shop", false);
        apply(new ShareCommand.RevokeOffer("shop", "g", "events", "billing"));
        apply(Commands.tenant(
                "billing", Commands.group("g", new QueueSpec("inbox", Map.of("partitions", 2), Map.of()))));
        offer("billing");

        assertThat(links().get(0).source().aligned()).isTrue();
    }

    @Test
    void aRecoveryLowersTheStartOfALinkToTheEndOfItsSource() {
        offer("billing");
        accept("shop", false);
        assertThat(links().get(0).source().starts()).containsExactly(8L);

        new DefinedLinks(state).lowerStarts(Map.of(extent().streamId(), 5L));

        assertThat(links().get(0).source().starts()).containsExactly(5L);
    }
}
