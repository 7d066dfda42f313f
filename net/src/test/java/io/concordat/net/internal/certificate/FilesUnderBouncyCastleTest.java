package io.concordat.net.internal.certificate;

import io.concordat.net.BouncyCastleFirst;
import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BouncyCastleFirst.class)
class FilesUnderBouncyCastleTest extends TlsCertificatesTest {}
