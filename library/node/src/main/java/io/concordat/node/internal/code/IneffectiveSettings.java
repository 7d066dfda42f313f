package io.concordat.node.internal.code;

import io.concordat.change.internal.parts.GroupLimits;
import io.concordat.change.internal.settings.EtcdQuota;
import io.concordat.config.Settings;
import io.concordat.files.ConfigKeys;
import io.concordat.files.ConfigRefused;
import java.util.ArrayList;
import java.util.List;

/** Settings that another one keeps from taking effect. A cluster that has such values keeps them, with a warning. */
public final class IneffectiveSettings {
    private static final String MAIN = "main";

    private IneffectiveSettings() {}

    /** Throws {@link ConfigRefused} if a change sets a quota that would not hold. */
    public static void refuseNew(Settings before, Settings next) {
        EtcdQuota quota = EtcdQuota.of(next, MAIN);
        String shortfall = quota.shortfall();
        if (shortfall != null
                && !quota.isUsual()
                && quota.wanted() != EtcdQuota.of(before, MAIN).wanted()) {
            throw ConfigRefused.usage(shortfall, quota.remedy());
        }
    }

    /** A line for the log of a node for each. {@code own}: the settings of that node. */
    public static List<String> warnings(Settings agreed, Settings own) {
        List<String> found = new ArrayList<>();
        EtcdQuota quota = EtcdQuota.of(agreed, MAIN);
        if (quota.shortfall() != null && !quota.isUsual()) {
            found.add(quota.shortfall() + ". Set " + quota.remedy() + ".");
        }
        GroupLimits limits = GroupLimits.usual(agreed);
        if (isChosen(agreed, GroupLimits.PER_CLIENT) && limits.perClient() > limits.state()) {
            found.add(GroupLimits.PER_CLIENT + " is above " + GroupLimits.STATE + ", so a client key may fill only "
                    + (limits.state() >> 20) + "MiB. Raise " + GroupLimits.STATE + " if it needs more.");
        }
        if (isChosen(agreed, "etcd.retention-revisions")
                && ConfigKeys.duration(agreed, "etcd.retention").isZero()) {
            found.add("etcd.retention-revisions has no effect: with etcd.retention = 0s only clients compact.");
        }
        if (isChosen(own, "http.listen") && !own.flag("http.enabled", false)) {
            found.add("http.listen has no effect. Set http.enabled = true to open the HTTP port.");
        }
        if (own.flag("etcd.plain", false) && !own.text("etcd.certificate", "").isEmpty()) {
            found.add("etcd.plain has no effect: with etcd.certificate the etcd port speaks only TLS.");
        }
        if (own.flag("etcd.any-client", false)
                && !own.text("etcd.client-ca", "").isEmpty()) {
            found.add("etcd.any-client has no effect: with etcd.client-ca each etcd client needs a certificate.");
        }
        return found;
    }

    private static boolean isChosen(Settings settings, String key) {
        return !ConfigKeys.same(
                key,
                settings.text(key, ConfigKeys.named(key).otherwise()),
                ConfigKeys.named(key).otherwise());
    }
}
