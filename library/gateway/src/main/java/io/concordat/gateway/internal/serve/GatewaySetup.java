package io.concordat.gateway.internal.serve;

import io.concordat.net.internal.certificate.CredentialFiles;
import java.net.InetSocketAddress;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The choices for one gateway.
 *
 * @param tls null for none
 * @param timeout the timeout of a call that does not wait
 */
public record GatewaySetup(
        ServedMachines machines,
        TokenDirectory tokens,
        InetSocketAddress address,
        @Nullable CredentialFiles tls,
        BrowserRules browsers,
        Duration timeout,
        GatewayLimits limits) {}
