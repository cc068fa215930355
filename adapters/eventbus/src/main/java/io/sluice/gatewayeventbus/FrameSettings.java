package io.sluice.gatewayeventbus;

import io.sluice.metrics.IgnoredSetting;
import io.sluice.metrics.SettingScope;
import io.sluice.metrics.SettingTable;
import io.sluice.protocol.GroupForm;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Finds the headers and fields of a frame that have no effect. Stateless. */
final class FrameSettings {
    private static final SettingScope REGISTER = SettingTable.EVENT_BUS.scope("header of register");
    private static final SettingScope SEND = SettingTable.EVENT_BUS.scope("header of send or publish");
    private static final SettingScope FIELDS = SettingTable.EVENT_BUS.scope("frame field");

    /** Further headers of a {@code register} are not reported, which limits the work for a frame. */
    private static final int MAX_REGISTER_HEADERS = 32;

    private FrameSettings() {}

    /** @param form the type of the handler's queue */
    static List<IgnoredSetting> ofRegister(BridgeFrame frame, HandlerOptions options, GroupForm form) {
        List<IgnoredSetting> ignored = List.of();
        for (String name :
                frame.headers.keySet().stream().limit(MAX_REGISTER_HEADERS).toList()) {
            boolean lacksAck = !options.acks() && (name.equals("timeout") || name.equals("prefetch"));
            // A valid priority has been taken out of the headers.
            String setting = name.equals(HandlerOptions.PRIORITY) ? name + " without a number" : name;
            ignored = with(ignored, REGISTER.ignored(lacksAck ? name + " without ack" : setting));
        }
        return form == GroupForm.WORK && !options.subscription().isEmpty()
                ? with(ignored, REGISTER.ignored("subscription of a work queue"))
                : ignored;
    }

    /**
     * Headers that the table lacks are the application's data.
     *
     * @param send false for a {@code publish}
     * @param confirms whether the frame had the header {@code confirm: reply}
     */
    static List<IgnoredSetting> ofMessage(BridgeFrame frame, boolean send, boolean confirms) {
        List<IgnoredSetting> ignored = List.of();
        for (Map.Entry<String, String> header : frame.headers.entrySet()) {
            if (SEND.treatment(header.getKey()) != null) {
                ignored = with(ignored, SEND.ignored(header.getKey(), header.getValue()));
            }
        }
        if (confirms && frame.replyAddress == null) {
            return with(ignored, SEND.ignored("confirm without a reply handler"));
        }
        return !send && !confirms && frame.replyAddress != null
                ? with(ignored, FIELDS.ignored("replyAddress of a publish"))
                : ignored;
    }

    private static List<IgnoredSetting> with(List<IgnoredSetting> earlier, @Nullable IgnoredSetting setting) {
        if (setting == null) {
            return earlier;
        }
        List<IgnoredSetting> all = new ArrayList<>(earlier);
        all.add(setting);
        return all;
    }
}
