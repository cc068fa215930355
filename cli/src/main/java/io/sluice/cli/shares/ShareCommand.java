package io.sluice.cli.shares;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.sluice.cli.access.AdminApi;
import io.sluice.cli.access.AdminOptions;
import io.sluice.cli.options.ChangeOptions;
import io.sluice.cli.options.CommandGroup;
import io.sluice.cli.options.DropOptions;
import io.sluice.cli.options.TenantItem;
import io.sluice.cli.terminal.Printer;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code sluice share}. */
@Command(name = "share", description = "Offer a stream to another tenant, or copy an offered stream into a queue.")
public final class ShareCommand extends CommandGroup {
    private static final String STREAM = "[TENANT] GROUP/QUEUE";
    private static final String SOURCE = "[TENANT] OWNER:GROUP/QUEUE";
    private static final String READER = "the tenant that may accept the offer";

    @Command(
            description = {
                "Offer a stream to another tenant, or change the offer.",
                "If the offer exists, an omitted option keeps its value."
            })
    void offer(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = STREAM, hideParamSyntax = true) List<String> words,
            @Option(names = "--to", required = true, paramLabel = "READER", description = READER) String reader,
            @Option(
                            names = "--filter",
                            paramLabel = "FILTER",
                            description = "offer only the messages whose message keys match, such as"
                                    + " 'orders.*.paid' (default: '#', all messages)")
                    @Nullable
                    String filter,
            @Option(
                            names = "--history",
                            negatable = true,
                            description = "let a link start at the stream's oldest message (default: at its end)")
                    @Nullable
                    Boolean history,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        TenantItem stream = admin.item(words);
        String path = ShareAddresses.offerPath(stream.tenant(), stream.name(), reader);
        ObjectNode terms = AdminApi.JSON.createObjectNode();
        if (filter != null) {
            terms.put("filter", filter);
        }
        if (history != null) {
            terms.put("history", history);
        }
        JsonNode answer = admin.api().put(path + ChangeOptions.query(dryRun), terms);
        JsonNode offer = answer.path("offer");
        String line = "offered " + stream + " to " + reader + ", with filter " + Printer.text(offer.path("filter"))
                + (offer.path("history").asBoolean() ? " and with history" : " and without history");
        if (offer.path("state").asText().equals("offered")) {
            line += "; to accept it: sluice share accept " + reader + " " + stream.tenant() + ":"
                    + offer.path("stream").asText() + " --into GROUP/QUEUE";
        }
        admin.done(answer, Printer.plain(line));
    }

    @Command(description = "Accept an offer. A link then copies the stream's messages into a queue of the tenant.")
    void accept(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = SOURCE, hideParamSyntax = true) List<String> words,
            @Option(
                            names = "--into",
                            required = true,
                            paramLabel = "GROUP/QUEUE",
                            description = "an existing work queue, topic or stream")
                    String into,
            @Option(
                            names = "--wait",
                            description = "create the link even if there is no offer yet; the command returns at once,"
                                    + " and the link waits for the offer")
                    boolean wait,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        TenantItem source = admin.item(words);
        String path = DropOptions.with(linkPath(source) + ChangeOptions.query(dryRun), "wait", wait);
        ObjectNode body = AdminApi.JSON.createObjectNode().put("into", ShareAddresses.queue(into));
        admin.done(
                admin.api().put(path, body),
                Printer.plain("linked " + source.name() + " into " + source.tenant() + " " + into));
    }

    @Command(description = "Revoke an offer. The reader keeps the messages that its link has copied.")
    void revoke(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = STREAM, hideParamSyntax = true) List<String> words,
            @Option(names = "--to", required = true, paramLabel = "READER", description = READER) String reader,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        TenantItem stream = admin.item(words);
        String path = ShareAddresses.offerPath(stream.tenant(), stream.name(), reader);
        admin.done(
                admin.api().delete(path + ChangeOptions.query(dryRun)),
                Printer.plain("revoked the offer of " + stream + " to " + reader));
    }

    @Command(description = "Remove a link, and forget its position. The copied messages stay.")
    void remove(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = SOURCE, hideParamSyntax = true) List<String> words,
            @Option(names = "--dry-run", description = ChangeOptions.DRY_RUN) boolean dryRun) {
        TenantItem source = admin.item(words);
        String path = linkPath(source) + ChangeOptions.query(dryRun);
        admin.done(
                admin.api().delete(path),
                Printer.plain("removed the link of " + source.tenant() + " from " + source.name()));
    }

    @Command(description = "List the offers that a tenant has made and received, and its links with state and lag.")
    void list(@Mixin AdminOptions admin, @Parameters(arity = "0..1", paramLabel = "TENANT") @Nullable String named) {
        String tenant = admin.tenant(named);
        AdminApi api = admin.api();
        ObjectNode all = (ObjectNode) api.get(AdminApi.path("tenants", tenant, "offers"));
        all.setAll((ObjectNode) api.get(AdminApi.path("tenants", tenant, "links")));
        if (admin.printsJson()) {
            admin.printer().print(all);
        } else {
            ShareTables.print(admin.printer(), tenant, all);
        }
    }

    @Command(
            description = {
                "Skip a message that blocks a link. The message counts as missed.",
                "`sluice share list` prints this command for each such message."
            })
    void skip(
            @Mixin AdminOptions admin,
            @Parameters(index = "0..1", arity = "1..2", paramLabel = SOURCE, hideParamSyntax = true) List<String> words,
            @Option(
                            names = "--partition",
                            paramLabel = "N",
                            defaultValue = "0",
                            description = "the partition of the offered stream (default: 0)")
                    int partition,
            @Option(
                            names = "--offset",
                            required = true,
                            paramLabel = "N",
                            description = "the offset of the message in the offered stream")
                    long offset) {
        TenantItem source = admin.item(words);
        String path = linkPath(source) + "/skip";
        ObjectNode body =
                AdminApi.JSON.createObjectNode().put("partition", partition).put("offset", offset);
        admin.done(
                admin.api().post(path, body),
                Printer.plain("skipped offset " + offset + " in partition " + partition + " of " + source.name()));
    }

    private static String linkPath(TenantItem source) {
        return ShareAddresses.linkPath(source.tenant(), source.name());
    }
}
