package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.EncryptionCommand.SetEncryption;
import io.sluice.tenantmanager.control.command.EncryptionCommand.WrapKeys;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.directory.KeyRing;
import java.util.List;
import javax.crypto.SecretKey;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class EncryptionRulesTest {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private long tenantId;

    /** With a cluster key for each letter. */
    private KeyRing ring(String letters) {
        return new KeyRing(state, ClusterKeys.parse(letters.replaceAll(".", "$0".repeat(43) + "\n")));
    }

    private ControlResult apply(ControlCommand command) {
        return machine.apply(state.lastIndex() + 1, new ControlEntry(1, "admin", "", "", command))
                .result();
    }

    private String enter(String letters, boolean newSecret) {
        var enter = new NodeCommand.EnterNode(
                "n1", 3, List.of("n1"), 1, 1, ring(letters).clusterKeyIds(), newSecret);
        return apply(enter) instanceof ControlResult.Refused refused ? refused.message() : "";
    }

    @BeforeEach
    void onboardAndSwitchOn() {
        enter("a", false);
        apply(new ControlCommand.PutTenant(
                "acme",
                null,
                null,
                LimitPatch.NOTHING,
                null,
                List.of(),
                List.of(),
                false,
                1,
                Bounds.FIRST_ACCOUNT,
                null,
                null));
        tenantId = state.tenant("acme").id();
        assertThat(ring("a").due(10)).isEmpty();
        apply(new SetEncryption(true));
    }

    @Test
    void aLateProposalNeitherReplacesAKeyNorBringsOneBack() {
        KeyRing ring = ring("a");
        WrapKeys late = new WrapKeys(ring.due(10));
        apply(new WrapKeys(ring.due(10)));
        SecretKey key = ring.of(tenantId);
        apply(late);
        assertThat(ring("a").of(tenantId)).isNotNull().isEqualTo(key);

        apply(new ControlCommand.DeleteTenant("acme"));
        apply(late);
        assertThat(ring.of(tenantId)).isNull();
        assertThat(state.encryption().keys()).isEmpty();
    }

    @Test
    void theOldClusterKeyIsNeededUntilAllKeysAreWrappedAgain() {
        apply(new WrapKeys(ring("a").due(10)));
        SecretKey key = ring("a").of(tenantId);
        apply(new SetEncryption(false));
        assertThat(enter("b", true)).contains("--new-secret does not help");
        assertThat(ring("ba").isAccepted()).isFalse();
        assertThat(enter("ba", false)).isEmpty();
        assertThat(ring("ba").isAccepted()).isTrue();
        assertThat(enter("b", false)).contains("add its line again");

        apply(new WrapKeys(ring("ba").due(10)));
        assertThat(enter("b", false)).isEmpty();
        assertThat(ring("b").of(tenantId)).isNotNull().isEqualTo(key);
        assertThat(ring("a").of(tenantId)).isNull();
        assertThat(ring("b").due(10)).isEmpty();
    }
}
