package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Credentials;
import io.netty.channel.Channel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.Principal;
import java.util.function.Function;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.jspecify.annotations.Nullable;

/** What a call needs of its headers and its connection. Nothing else of them is kept. */
record CallHeaders(boolean needsLeader, Credentials credentials) {
    private static final AttributeKey<String> CERTIFIED = AttributeKey.valueOf(CallHeaders.class, "certified");
    private static final String BEARER = "Bearer ";

    static CallHeaders ofGrpc(Channel channel, Function<String, @Nullable String> headers) {
        return of(channel, headers, "");
    }

    static CallHeaders ofGateway(Channel channel, Function<String, @Nullable String> headers) {
        return of(channel, headers, "grpc-metadata-");
    }

    private static CallHeaders of(Channel channel, Function<String, @Nullable String> headers, String prefix) {
        String token = headers.apply(prefix + "token");
        String sent = token != null ? token : headers.apply("authorization");
        return new CallHeaders(
                "true".equalsIgnoreCase(headers.apply(prefix + "hasleader")),
                new Credentials(
                        sent != null && sent.startsWith(BEARER) ? sent.substring(BEARER.length()) : sent,
                        certified(channel)));
    }

    int bytes() {
        return credentials.token() == null ? 0 : credentials.token().length();
    }

    private static String certified(Channel channel) {
        String known = channel.attr(CERTIFIED).get();
        if (known == null) {
            SslHandler tls = channel.pipeline().get(SslHandler.class);
            try {
                known = tls == null ? "" : commonName(tls.engine().getSession().getPeerPrincipal());
            } catch (SSLPeerUnverifiedException e) {
                known = "";
            }
            channel.attr(CERTIFIED).set(known);
        }
        return known;
    }

    /** The common name of the subject. If it has several, the last one counts, as in etcd. */
    private static String commonName(Principal subject) {
        String name = "";
        if (subject instanceof X500Principal x500) {
            for (RDN part : X500Name.getInstance(x500.getEncoded()).getRDNs()) {
                for (AttributeTypeAndValue each : part.getTypesAndValues()) {
                    if (each.getType().equals(BCStyle.CN) && each.getValue() instanceof ASN1String text) {
                        name = text.getString();
                    }
                }
            }
        }
        return name;
    }
}
