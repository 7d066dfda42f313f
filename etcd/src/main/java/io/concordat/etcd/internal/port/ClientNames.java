package io.concordat.etcd.internal.port;

import io.concordat.etcd.internal.exchange.Credentials;
import io.grpc.Metadata;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.AttributeKey;
import java.security.Principal;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.security.auth.x500.X500Principal;
import org.bouncycastle.asn1.ASN1String;
import org.bouncycastle.asn1.x500.AttributeTypeAndValue;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.jspecify.annotations.Nullable;

/** Reads the credentials of a call from its headers and its connection. */
final class ClientNames {
    private static final AttributeKey<String> CERTIFIED = AttributeKey.valueOf(ClientNames.class, "certified");
    private static final Metadata.Key<String> TOKEN = Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);
    private static final Metadata.Key<String> AUTHORIZATION =
            Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER);
    private static final String BEARER = "Bearer ";

    private ClientNames() {}

    /** {@code channel}: null if it has been closed. */
    static Credentials of(Metadata headers, @Nullable Channel channel) {
        return of(headers.get(TOKEN), headers.get(AUTHORIZATION), channel);
    }

    static Credentials of(HttpHeaders headers, Channel channel) {
        return of(headers.get("Grpc-Metadata-token"), headers.get(HttpHeaderNames.AUTHORIZATION), channel);
    }

    private static Credentials of(@Nullable String token, @Nullable String authorization, @Nullable Channel channel) {
        String sent = token != null ? token : authorization;
        return new Credentials(
                sent != null && sent.startsWith(BEARER) ? sent.substring(BEARER.length()) : sent,
                channel == null ? "" : certified(channel));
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

    /** Of several, the last one counts, as in etcd. */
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
