package io.sluice.cli;

import io.sluice.cli.access.ContextCommand;
import io.sluice.cli.ca.CaCommand;
import io.sluice.cli.cluster.BackupCommand;
import io.sluice.cli.cluster.ClusterCommand;
import io.sluice.cli.cluster.ClusterNodeCommand;
import io.sluice.cli.cluster.EncryptionAtRestCommand;
import io.sluice.cli.cluster.VersionCommand;
import io.sluice.cli.definitions.ApplyCommand;
import io.sluice.cli.definitions.ExportCommand;
import io.sluice.cli.definitions.ImportCommand;
import io.sluice.cli.demo.DemoCommand;
import io.sluice.cli.identity.IdentityProviderCommand;
import io.sluice.cli.identity.KeyCommand;
import io.sluice.cli.identity.LoginsCommand;
import io.sluice.cli.identity.OperatorCommand;
import io.sluice.cli.messages.ConsumeCommand;
import io.sluice.cli.messages.PublishMessagesCommand;
import io.sluice.cli.messages.ReceiveMessagesCommand;
import io.sluice.cli.messages.ReplyCommand;
import io.sluice.cli.messages.RequestCommand;
import io.sluice.cli.messages.SettleMessagesCommand;
import io.sluice.cli.monitoring.ConnectionCommand;
import io.sluice.cli.monitoring.ConsoleCommand;
import io.sluice.cli.monitoring.EventsCommand;
import io.sluice.cli.monitoring.IgnoredSettingsCommand;
import io.sluice.cli.monitoring.TopCommand;
import io.sluice.cli.monitoring.UsageRecordsCommand;
import io.sluice.cli.queues.ConsumerGroupCommand;
import io.sluice.cli.queues.DeletedCommand;
import io.sluice.cli.queues.ExchangeCommand;
import io.sluice.cli.queues.GroupCommand;
import io.sluice.cli.queues.KafkaTransactionCommand;
import io.sluice.cli.queues.LocalQueueCommand;
import io.sluice.cli.queues.PolicyCommand;
import io.sluice.cli.queues.PreparedCommand;
import io.sluice.cli.queues.PresenceCommand;
import io.sluice.cli.queues.QueueCommand;
import io.sluice.cli.queues.ScheduledCommand;
import io.sluice.cli.queues.SchedulesCommand;
import io.sluice.cli.shares.ShareCommand;
import io.sluice.cli.tenants.ExpiryCommand;
import io.sluice.cli.tenants.LimitsCommand;
import io.sluice.cli.tenants.PlanCommand;
import io.sluice.cli.tenants.TenantCommand;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** The root of the command line; alone it only tells that a command is missing. All commands inherit its options. */
@Command(
        name = "sluice",
        mixinStandardHelpOptions = true,
        scope = CommandLine.ScopeType.INHERIT,
        resourceBundle = "io.sluice.cli.examples",
        description = "Manage the tenants, queues and messages of Sluice, a multi-tenant message queue.")
final class SluiceCommand implements Runnable {
    private static final List<Class<?>> COMMANDS = List.of(
            TenantCommand.class,
            GroupCommand.class,
            QueueCommand.class,
            ExchangeCommand.class,
            PolicyCommand.class,
            ShareCommand.class,
            ImportCommand.class,
            KeyCommand.class,
            LoginsCommand.class,
            OperatorCommand.class,
            IdentityProviderCommand.class,
            EncryptionAtRestCommand.class,
            ConnectionCommand.class,
            PresenceCommand.class,
            ConsumerGroupCommand.class,
            KafkaTransactionCommand.class,
            ScheduledCommand.class,
            SchedulesCommand.class,
            PreparedCommand.class,
            LocalQueueCommand.class,
            DeletedCommand.class,
            LimitsCommand.class,
            PlanCommand.class,
            ApplyCommand.class,
            ExportCommand.class,
            BackupCommand.class,
            ExpiryCommand.class,
            ClusterNodeCommand.class,
            VersionCommand.class,
            TopCommand.class,
            EventsCommand.class,
            IgnoredSettingsCommand.class,
            UsageRecordsCommand.class,
            ConsoleCommand.class,
            ContextCommand.class,
            CaCommand.class,
            PublishMessagesCommand.class,
            ConsumeCommand.class,
            ReceiveMessagesCommand.class,
            SettleMessagesCommand.class,
            RequestCommand.class,
            ReplyCommand.class,
            DemoCommand.class,
            ClusterCommand.class,
            CompletionCommand.class,
            CommandLine.HelpCommand.class);

    @Spec
    private CommandSpec spec;

    /** With the command of that name alone, or with all if there is none. Building all takes longer than most run. */
    static CommandLine with(String name) {
        return with(name, CommandLine.defaultFactory());
    }

    static CommandLine with(String name, CommandLine.IFactory factory) {
        List<Class<?>> named = COMMANDS.stream()
                .filter(type -> type != CommandLine.HelpCommand.class)
                .filter(type -> type.getAnnotation(Command.class).name().equals(name))
                .toList();
        CommandLine root = new CommandLine(new SluiceCommand(), factory);
        (named.isEmpty() ? COMMANDS : named).forEach(root::addSubcommand);
        return root;
    }

    @Override
    public void run() {
        throw new ParameterException(spec.commandLine(), "a command is missing");
    }
}
