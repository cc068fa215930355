package io.sluice.tenantmanager.control;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MapperFeature;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.sluice.protocol.FormatFeature;
import io.sluice.protocol.FormatVersion;
import io.sluice.protocol.QueueOptions;
import io.sluice.tenantmanager.control.command.ControlCommand;
import io.sluice.tenantmanager.control.command.EncryptionCommand;
import io.sluice.tenantmanager.control.command.IdentityCommand;
import io.sluice.tenantmanager.control.command.ImportStep;
import io.sluice.tenantmanager.control.command.KeptKeyCommand;
import io.sluice.tenantmanager.control.command.LimitCommand;
import io.sluice.tenantmanager.control.command.NodeCommand;
import io.sluice.tenantmanager.control.command.OffboardingCommand;
import io.sluice.tenantmanager.control.command.PlacementCommand;
import io.sluice.tenantmanager.control.command.RecordBackup;
import io.sluice.tenantmanager.control.command.RecordUsage;
import io.sluice.tenantmanager.control.command.ShareCommand;
import io.sluice.tenantmanager.control.command.SoftDeleteCommand;
import io.sluice.tenantmanager.control.state.ClientMade;
import io.sluice.tenantmanager.control.state.ControlEntry;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and decodes the entries of the control log, which stores the changes of tenants, definitions and nodes. They
 * are JSON, because that log is small and people read it when something has gone wrong. The layout is {@code
 * {"v":1,"type":"PUT_TENANT","timeMs":…,"who":…,"from":…,"requestId":…,"body":{…}}}.
 *
 * <p>{@code v} is the {@link FormatVersion} that a reader must support. Unknown fields, types and values are errors,
 * because a replica that skipped one would diverge from the others. A field that a later release adds is therefore
 * null, and not written, unless a command uses it. Such a command returns the field's format version from
 * {@link ControlCommand#since}, and is refused until all nodes allow that version.
 */
public final class EntryCodec {
    private final ObjectMapper mapper = mapper();

    /** The command types. Their names are stored in the log, so never rename one. */
    enum Type {
        PUT_TENANT(ControlCommand.PutTenant.class),
        SUSPEND_TENANT(ControlCommand.SuspendTenant.class),
        DELETE_TENANT(ControlCommand.DeleteTenant.class),
        ADD_KEY(ControlCommand.AddKey.class),
        ADD_DEVICE_KEYS(ControlCommand.AddDeviceKeys.class),
        IMPORT_KEYS(ImportStep.ImportKeys.class),
        REVOKE_KEY(ControlCommand.RevokeKey.class),
        EXPIRE_KEY(ControlCommand.ExpireKey.class),
        RETIRE_KEY(KeptKeyCommand.RetireKey.class),
        REVOKE_SPARING(KeptKeyCommand.RevokeSparing.class),
        UNDELETE_KEY(KeptKeyCommand.UndeleteKey.class),
        ERASE_KEYS(KeptKeyCommand.EraseKeys.class),
        ROTATE_KEY(ControlCommand.RotateKey.class),
        END_SECRET(ControlCommand.EndSecret.class),
        SEAL_SECRET(ControlCommand.SealSecret.class),
        PUT_GROUP(ControlCommand.PutGroup.class),
        DELETE_GROUP(ControlCommand.DeleteGroup.class),
        PUT_QUEUE(ControlCommand.PutQueue.class),
        DELETE_QUEUE(ControlCommand.DeleteQueue.class),
        PURGE_QUEUE(ControlCommand.PurgeQueue.class),
        RETIRE_ITEM(SoftDeleteCommand.RetireItem.class),
        UNDELETE_ITEM(SoftDeleteCommand.UndeleteItem.class),
        ERASE_ITEMS(SoftDeleteCommand.EraseItems.class),
        RETIRE_SUBSCRIPTION(SoftDeleteCommand.RetireSubscription.class),
        UNDELETE_SUBSCRIPTION(SoftDeleteCommand.UndeleteSubscription.class),
        DROP_SUBSCRIPTION(ControlCommand.DropSubscription.class),
        PUT_PLAN(ControlCommand.PutPlan.class),
        CONFIRM_TASKS(ControlCommand.ConfirmTasks.class),
        ENTER_NODE(NodeCommand.EnterNode.class),
        MOVE_GROUP(ControlCommand.MoveGroup.class),
        CALL_OFF_MOVE(ControlCommand.CallOffMove.class),
        ADD_NODE(NodeCommand.AddNode.class),
        REMOVE_NODE(NodeCommand.RemoveNode.class),
        ADD_SHARD(NodeCommand.AddShard.class),
        SETTLE_LOG(NodeCommand.SettleLog.class),
        PLACE_REPLICAS(NodeCommand.PlaceReplicas.class),
        REVOKE_CERTIFICATE(NodeCommand.RevokeCertificate.class),
        REBALANCE(PlacementCommand.Rebalance.class),
        RESTORE(Restore.class),
        PLACE_TENANT(PlacementCommand.PlaceTenant.class),
        SET_SHARD_ROLE(PlacementCommand.SetShardRole.class),
        ADD_OPERATOR(IdentityCommand.AddOperator.class),
        ROTATE_OPERATOR(IdentityCommand.RotateOperator.class),
        REVOKE_OPERATOR(IdentityCommand.RevokeOperator.class),
        PUT_PROVIDERS(IdentityCommand.PutProviders.class),
        PUT_TRUST(IdentityCommand.PutTrust.class),
        REVOKE_LOGIN(IdentityCommand.RevokeLogin.class),
        PROTECT_TENANT(OffboardingCommand.ProtectTenant.class),
        RETIRE_TENANT(OffboardingCommand.RetireTenant.class),
        UNDELETE_TENANT(OffboardingCommand.UndeleteTenant.class),
        PURGE_TENANT(OffboardingCommand.PurgeTenant.class),
        SEAL_KEPT_SECRET(OffboardingCommand.SealKeptSecret.class),
        SET_ENCRYPTION(EncryptionCommand.SetEncryption.class),
        WRAP_KEYS(EncryptionCommand.WrapKeys.class),
        PATCH_LIMIT_RULES(LimitCommand.PatchRules.class),
        EXPIRE_LIMIT_RULES(LimitCommand.ExpireRules.class),
        RECORD_BACKUP(RecordBackup.class),
        RECORD_USAGE(RecordUsage.class),
        BEGIN_IMPORT(ImportStep.BeginImport.class),
        FINISH_IMPORT(ImportStep.FinishImport.class),
        CANCEL_IMPORT(ImportStep.CancelImport.class),
        PUT_OFFER(ShareCommand.PutOffer.class),
        REVOKE_OFFER(ShareCommand.RevokeOffer.class),
        PUT_LINK(ShareCommand.PutLink.class),
        REMOVE_LINK(ShareCommand.RemoveLink.class),
        NOTE(ControlCommand.Note.class);

        private final Class<? extends ControlCommand> commandClass;

        Type(Class<? extends ControlCommand> commandClass) {
            this.commandClass = commandClass;
        }

        static Type of(ControlCommand command) {
            for (Type type : values()) {
                if (type.commandClass == command.getClass()) {
                    return type;
                }
            }
            throw new IllegalStateException("no log form for " + command.getClass());
        }
    }

    /** The JSON layout of an entry. */
    private record Form(
            int v,
            Type type,
            long timeMs,
            String who,
            String from,
            String requestId,
            JsonNode body,
            @Nullable ClientMade clientMade) {}

    private static final class OptionsToMap extends StdConverter<QueueOptions, Map<String, Object>> {
        @Override
        public Map<String, Object> convert(QueueOptions options) {
            return options.toMap();
        }
    }

    private static final class MapToOptions extends StdConverter<Map<String, Object>, QueueOptions> {
        @Override
        public QueueOptions convert(Map<String, Object> set) {
            return QueueOptions.DEFAULT.with(set);
        }
    }

    public static ObjectMapper mapper() {
        return JsonMapper.builder()
                .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                .disable(MapperFeature.AUTO_DETECT_IS_GETTERS)
                .addModule(new SimpleModule()
                        .addSerializer(new StdDelegatingSerializer(QueueOptions.class, new OptionsToMap()))
                        .addDeserializer(QueueOptions.class, new StdDelegatingDeserializer<>(new MapToOptions())))
                .defaultPropertyInclusion(
                        JsonInclude.Value.construct(JsonInclude.Include.NON_NULL, JsonInclude.Include.ALWAYS))
                .enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
                .enable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .build();
    }

    public ByteBuffer encode(ControlEntry entry) {
        Form form = new Form(
                Math.max(
                        entry.command().since(),
                        entry.clientMade() == null ? 1 : FormatFeature.QUOTAS_ACROSS_SHARDS.since()),
                Type.of(entry.command()),
                entry.timeMs(),
                entry.who(),
                entry.from(),
                entry.requestId(),
                mapper.valueToTree(entry.command()),
                entry.clientMade());
        try {
            return ByteBuffer.wrap(mapper.writeValueAsBytes(form)).asReadOnlyBuffer();
        } catch (JsonProcessingException e) {
            throw new IllegalStateException("control command has no log form", e);
        }
    }

    /**
     * @throws UncheckedIOException for bytes that this release or an older one did not write
     * @throws IllegalStateException for an entry of a newer release: to skip it would let this replica drift from the
     *     others
     */
    public ControlEntry decode(ByteBuffer entry) {
        byte[] bytes = new byte[entry.remaining()];
        entry.duplicate().get(bytes);
        try {
            JsonNode tree = mapper.readTree(bytes);
            int version = tree.path("v").asInt();
            if (version > FormatVersion.NEWEST) {
                throw new IllegalStateException("control log entry of version " + version
                        + "; this release reads versions up to " + FormatVersion.NEWEST + ": upgrade this node");
            }
            Form form = mapper.treeToValue(tree, Form.class);
            ControlCommand command = mapper.treeToValue(form.body(), form.type().commandClass);
            return new ControlEntry(
                    form.timeMs(), form.who(), form.from(), form.requestId(), command, form.clientMade());
        } catch (IOException e) {
            throw new UncheckedIOException("control log entry cannot be read", e);
        }
    }
}
