package io.concordat.net;

import java.security.Security;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** Runs a test class in a JVM that prefers Bouncy Castle, as many programs do. */
public final class BouncyCastleFirst implements BeforeAllCallback, AfterAllCallback {
    @Override
    public void beforeAll(ExtensionContext context) {
        Security.insertProviderAt(new BouncyCastleProvider(), 1);
    }

    @Override
    public void afterAll(ExtensionContext context) {
        Security.removeProvider(BouncyCastleProvider.PROVIDER_NAME);
    }
}
