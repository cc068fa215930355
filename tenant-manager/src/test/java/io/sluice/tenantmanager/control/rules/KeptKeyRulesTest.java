package io.sluice.tenantmanager.control.rules;

import static org.assertj.core.api.Assertions.assertThat;

import io.sluice.protocol.FormatVersion;
import io.sluice.tenantmanager.control.Commands;
import io.sluice.tenantmanager.control.ControlMachine;
import io.sluice.tenantmanager.control.EntryCodec;
import io.sluice.tenantmanager.control.SnapshotFile;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.ControlResult;
import io.sluice.tenantmanager.control.command.ControlResult.Done;
import io.sluice.tenantmanager.control.command.ControlResult.Refused;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.identity.Key;
import io.sluice.tenantmanager.control.limits.Amount;
import io.sluice.tenantmanager.control.limits.Bounds;
import io.sluice.tenantmanager.control.limits.LimitName;
import io.sluice.tenantmanager.control.limits.LimitRule;
import io.sluice.tenantmanager.control.state.ControlEntry;
import io.sluice.tenantmanager.control.state.ControlState;
import io.sluice.tenantmanager.control.tenants.KeptKey;
import io.sluice.tenantmanager.control.tenants.TenantRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Each command is followed by a snapshot, from which the next one starts. The time is the index. */
class KeptKeyRulesTest {
    private static final long KEEP_MS = 1_000;

    private ControlState state = new ControlState();
    private long index;

    @TempDir
    Path folder;

    @BeforeEach
    void form() throws IOException {
        apply(new NodeCommand.EnterNode("n1", FormatVersion.NEWEST, List.of("n1"), 2, 1, List.of(), false));
        apply(Commands.tenant("acme", Commands.group("g")));
        add("admin", "app");
    }

    private ControlResult apply(ControlCommand command) throws IOException {
        return apply("admin", command);
    }

    private ControlResult apply(String who, ControlCommand command) throws IOException {
        EntryCodec codec = new EntryCodec();
        ControlEntry entry = new ControlEntry(++index, who, "", "", command);
        ControlResult result = new ControlMachine(state)
                .apply(index, codec.decode(codec.encode(entry)))
                .result();
        Path snapshot = Files.createDirectory(folder.resolve("s" + index));
        new SnapshotFile().capture(state).write(snapshot);
        state = new ControlState();
        new SnapshotFile().restore(state, snapshot);
        state.verify();
        return result;
    }

    private ControlCommand.KeySpec spec(String name, Key.@Nullable Expiry expiry) {
        return new ControlCommand.KeySpec(name, "%064x".formatted(index), List.of("publish:*/*"), expiry);
    }

    private void add(String who, String name) throws IOException {
        assertThat(apply(who, new ControlCommand.AddKey("acme", spec(name, null), null)))
                .isInstanceOf(Done.class);
    }

    private long retire(String name) throws IOException {
        assertThat(apply(new KeptKeyCommand.RetireKey("acme", name, KEEP_MS))).isInstanceOf(Done.class);
        return index;
    }

    private ControlResult undelete(long id, String name, boolean replace) throws IOException {
        return apply(new KeptKeyCommand.UndeleteKey("acme", id, name, replace));
    }

    private TenantRecord tenant() {
        return Objects.requireNonNull(state.tenant("acme"));
    }

    private Key key(String name) {
        return Objects.requireNonNull(tenant().keys().get(name));
    }

    private List<Key> kept() {
        return state.offboarding().keys().all().stream().map(KeptKey::key).toList();
    }

    @Test
    void aKeyThatIsMadeAgainHasAnotherSecretAndGivesWayOnlyIfAsked() throws IOException {
        Key first = key("app");
        long id = retire("app");
        add("admin", "app");
        Key second = key("app");
        assertThat(second.secret().hash()).isNotEqualTo(first.secret().hash());

        assertThat(undelete(id, "app", false).toString()).contains("--replace");
        assertThat(undelete(id, "app", true)).isInstanceOf(Done.class);
        assertThat(key("app")).isEqualTo(first);
        assertThat(kept()).containsExactly(second);
    }

    @Test
    void aRevocationEndsEveryGracePeriodOfItsName() throws IOException {
        long id = retire("app");
        add("admin", "app");
        retire("app");

        assertThat(apply(new ControlCommand.RevokeKey("acme", "app", false))).isInstanceOf(Done.class);
        assertThat(undelete(id, "app", false)).isInstanceOf(Refused.class);
        assertThat(state.offboarding().keys().heapBytes()).isZero();
    }

    @Test
    void aThiefCannotHideKeysBehindKeptOnes() throws IOException {
        add("key app", "hidden");
        add("key hidden", "behind");
        add("admin", "other");
        retire("hidden");
        retire("app");
        retire("other");

        apply(new ControlCommand.RevokeKey("acme", "app", true));
        assertThat(tenant().keys()).isEmpty();
        assertThat(kept()).extracting(Key::name).containsExactly("other");
    }

    @Test
    void nothingReturnsThatHasEndedMeanwhile() throws IOException {
        apply(new ControlCommand.RotateKey("acme", "app", "cd".repeat(32), 50, null));
        apply(new ControlCommand.AddKey("acme", spec("brief", new Key.Expiry(50, "")), null));
        long rotated = retire("app");
        long brief = retire("brief");
        index += 50;

        assertThat(undelete(brief, "brief", false)).isInstanceOf(Refused.class);
        undelete(rotated, "app", false);
        assertThat(key("app").secrets().map(Key.Secret::hash)).containsExactly("cd".repeat(32));

        long late = retire("app");
        index += KEEP_MS;
        assertThat(undelete(late, "app", false)).isInstanceOf(Refused.class);
    }

    @Test
    void theExpiryOfANamesakeLeavesAKeptKeyAndTheBoundsHold() throws IOException {
        long id = retire("app");
        apply(new ControlCommand.AddKey("acme", spec("app", new Key.Expiry(1, "")), null));
        apply(new ControlCommand.ExpireKey("acme", "app"));
        assertThat(undelete(id, "app", false)).isInstanceOf(Done.class);

        for (int i = 0; i <= Bounds.EXPIRING_KEYS_PER_TENANT; i++) {
            apply(new ControlCommand.AddKey("acme", spec("k" + i, new Key.Expiry(KEEP_MS, "")), null));
            id = i == 0 ? retire("k0") : id;
        }
        assertThat(undelete(id, "k0", false).toString()).contains("QUOTA", "keys that expire");
        assertThat(kept()).hasSize(1);
    }

    @Test
    void aSigningKeyKeepsItsIdFollowsTheClustersKeyAndNeedsItsGroup() throws IOException {
        var signing = new ControlCommand.SigningSpec(tenant().id(), "SLQ1", "g", "a:AA==");
        apply(new ControlCommand.AddKey("acme", spec("sqs", null), signing));
        long secretId = key("sqs").secret().id();
        long id = retire("sqs");
        assertThat(state.hasAccessKeyId("SLQ1")).isTrue();
        apply(new ControlCommand.SealSecret("acme", "sqs", secretId, "b:AA=="));
        assertThat(kept().get(0).secret().sealed()).isEqualTo("b:AA==");

        long account = tenant().account();
        apply(new OffboardingCommand.RetireTenant("acme", KEEP_MS, null));
        apply(new OffboardingCommand.SealKeptSecret("acme", account, "sqs", secretId, "c:AA=="));
        apply(new OffboardingCommand.UndeleteTenant("acme", account));
        assertThat(undelete(id, "sqs", false)).isInstanceOf(Done.class);
        assertThat(key("sqs").secret().sealed()).isEqualTo("c:AA==");

        id = retire("sqs");
        apply(new ControlCommand.DeleteGroup("acme", "g"));
        assertThat(undelete(id, "sqs", false).toString()).contains("no group 'g'");
        apply(new ControlCommand.DeleteTenant("acme"));
        assertThat(kept()).isEmpty();
    }

    @Test
    void itsLimitRulesReturnWithIt() throws IOException {
        List<LimitRule> rules = List.of(
                new LimitRule("key:app", LimitName.PUBLISH_BYTES, new Amount(9, 9), false, 0, null, null),
                new LimitRule("key:app", LimitName.PUBLISH_MESSAGES, new Amount(5, 5), false, 0, true, null));
        apply(new LimitCommand.PatchRules("acme", rules, List.of()));

        undelete(retire("app"), "app", false);
        assertThat(tenant().limits().allRules()).containsExactlyInAnyOrderElementsOf(rules);
    }
}
