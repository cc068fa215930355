package io.sluice.tenantmanager.directory;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.ErrorCode;
import io.sluice.tenantmanager.api.AuthResult;
import io.sluice.tenantmanager.api.ClusterKeys;
import io.sluice.tenantmanager.api.Credential;
import io.sluice.tenantmanager.api.TenantChange;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitPatch;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class TenantDirectoryTest {
    private final ControlState state = new ControlState();
    private final ControlMachine machine = new ControlMachine(state);
    private final SigningSecrets secrets = new SigningSecrets(ClusterKeys.parse("k".repeat(43)));
    private final TenantDirectory directory = new TenantDirectory(state, secrets, state::timeMs);
    private final KeyMaterial material = new KeyMaterial();
    private long index;

    private void apply(ControlCommand command) {
        machine.apply(++index, new ControlEntry(index, "admin", "", "", command))
                .tenants()
                .forEach(directory::update);
    }

    private String onboard(String tenant, String... permissions) {
        KeyMaterial.HashedSecret made = material.make();
        apply(put(tenant, made.hash(), List.of(permissions)));
        return made.key();
    }

    private static ControlCommand put(String tenant, String hash, List<String> permissions) {
        return new ControlCommand.PutTenant(
                tenant,
                null,
                null,
                LimitPatch.NOTHING,
                null,
                List.of(),
                List.of(new ControlCommand.KeySpec("app", hash, permissions)),
                false,
                1,
                Bounds.FIRST_ACCOUNT,
                null,
                null);
    }

    private AuthResult.Refused refused(String tenant, String key) {
        return (AuthResult.Refused) directory.authenticate(new Credential.Key(tenant, key));
    }

    @Test
    void neverTellsWhichPartWasWrong() {
        directory.caughtUp();
        String key = onboard("acme", "publish:*/*");
        onboard("other", "publish:*/*");
        assertThat(directory.authenticate(new Credential.Key("acme", key))).isInstanceOf(AuthResult.Granted.class);
        AuthResult.Refused wrongKey = refused("acme", "slk_wrong");
        assertThat(wrongKey.code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
        assertThat(wrongKey)
                .isEqualTo(refused("nobody", key))
                .isEqualTo(refused("other", key))
                .isEqualTo(refused("acme", ""));
    }

    @Test
    void isUnavailableBeforeItKnowsAllTenants() {
        assertThat(refused("acme", "slk_x").code()).isEqualTo(ErrorCode.UNAVAILABLE);
        directory.caughtUp();
        assertThat(refused("acme", "slk_x").code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void changedPermissionsCloseTheSessionsOfTheKey() {
        directory.caughtUp();
        String key = onboard("acme", "publish:*/*");
        List<TenantChange> changes = new ArrayList<>();
        directory.onChange(changes::add);
        long id = directory.tenant("acme").tenantId();
        apply(put("acme", "00".repeat(32), List.of("consume:*/*")));
        assertThat(changes).containsExactly(new TenantChange.KeyRevoked(id, "app"), new TenantChange.Updated(id));
        AuthResult.Granted granted = (AuthResult.Granted) directory.authenticate(new Credential.Key("acme", key));
        assertThat(granted.principal().permissions().mayPublish("a", "b")).isFalse();

        apply(put("acme", "00".repeat(32), List.of("consume:*/*", "publish:a/b")));
        changes.clear();
        apply(put("acme", "00".repeat(32), List.of("publish:a/b", "consume:*/*")));
        assertThat(changes).noneMatch(TenantChange.KeyRevoked.class::isInstance);
    }

    @Test
    void tellsWhoStillUsesARevokedKey() {
        directory.caughtUp();
        String key = onboard("acme", "publish:*/*");
        List<String> used = new ArrayList<>();
        directory.onRevokedKey((tenant, name) -> used.add(tenant + " " + name));
        directory.authenticate(new Credential.Key("acme", key));
        apply(new ControlCommand.RevokeKey("acme", "app", false));
        refused("acme", "slk_wrong");
        refused("nobody", key);
        assertThat(used).isEmpty();
        refused("acme", key);
        assertThat(used).containsExactly("acme app");
    }

    @Test
    void aListenerThatFailsHidesNothingFromTheOthers() {
        List<TenantChange> changes = new ArrayList<>();
        directory.onChange(change -> {
            throw new IllegalStateException("bug of a listener");
        });
        directory.onChange(changes::add);
        onboard("acme", "publish:*/*");
        assertThat(changes).hasSize(1);
    }

    @Test
    void aListenerThatStoppedHearsNothing() throws Exception {
        List<TenantChange> changes = new ArrayList<>();
        directory.onChange(changes::add).close();
        onboard("acme", "publish:*/*");
        assertThat(changes).isEmpty();
    }

    @Test
    void keysDifferAndAreNotShownByToString() {
        Set<String> keys = new HashSet<>();
        for (int i = 0; i < 1_000; i++) {
            KeyMaterial.HashedSecret made = material.make();
            assertThat(keys.add(made.key())).isTrue();
            assertThat(made.toString()).doesNotContain(made.key());
        }
    }

    @Test
    void refusesAnExpiredKeyBeforeItIsRevoked() {
        directory.caughtUp();
        onboard("acme", "publish:*/*");
        KeyMaterial.HashedSecret made = material.make();
        var spec = new ControlCommand.KeySpec("look", made.hash(), List.of("consume:*/*"), new Key.Expiry(2, ""));
        apply(new ControlCommand.AddKey("acme", spec, null));
        // Each entry is a millisecond, so this comes too early.
        apply(new ControlCommand.ExpireKey("acme", "look"));
        assertThat(directory.authenticate(new Credential.Key("acme", made.key())))
                .isInstanceOf(AuthResult.Granted.class);

        onboard("other", "publish:*/*");

        assertThat(refused("acme", made.key()).code()).isEqualTo(ErrorCode.UNAUTHENTICATED);
    }

    @Test
    void aMoveCountsAsAppliedOnceItsGroupIsLeaving() {
        apply(Commands.tenant("acme", Commands.group("orders")));
        apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
        directory.complete();
        apply(new ControlCommand.MoveGroup("acme", "orders", 1, 3));
        long moveId = state.tasks().values().iterator().next().controlIndex();
        assertThat(directory.hasApplied(moveId)).isFalse();

        directory.complete();

        assertThat(directory.hasApplied(moveId)).isTrue();
        assertThat(directory.groupsLeaving(0)).hasSize(1);
    }

    @Test
    void aGroupIsLeavingUntilTheEntryThatEndsItsMoveIsHere() {
        apply(Commands.tenant("acme", Commands.group("orders")));
        apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
        apply(new ControlCommand.MoveGroup("acme", "orders", 1, 3));
        directory.complete();

        apply(new ControlCommand.ConfirmTasks(List.copyOf(state.tasks().keySet())));
        assertThat(directory.groupsLeaving(0)).hasSize(1);
        directory.complete();
        assertThat(directory.groupsLeaving(0)).isEmpty();
    }

    @Test
    void aGroupCountsAsDeletedOnlyOnceTheEntryThatMadeItIsHere() {
        long ofSecondEntry = 2L << 16;
        onboard("acme", "publish:*/*");
        directory.complete();
        long tenantId = state.tenant("acme").id();
        onboard("other", "publish:*/*");
        assertThat(directory.wasDeleted(tenantId, ofSecondEntry)).isFalse();
        directory.complete();
        assertThat(directory.wasDeleted(tenantId, ofSecondEntry)).isTrue();
    }
}
