package io.concordat.net;

import org.junit.jupiter.api.extension.ExtendWith;

@ExtendWith(BouncyCastleFirst.class)
class HandshakesUnderBouncyCastleTest extends CertificatesTest {}
