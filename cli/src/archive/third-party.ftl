<#-- THIRD-PARTY.txt of the archive. The license-maven-plugin fills it from the POMs of the dependencies. -->
Concordat is under the Apache License 2.0; see LICENSE. It contains the following ${dependencyMap?size} libraries of others, each under
the licence that its authors name. Where a library has several licences, see its home page for how they apply.

The libraries are in lib/, except for those that download Knossos, which are inside lib/concordat-cli.jar, under
META-INF/knossos-resolver. All are unchanged, except that rocksdbjni lacks the native libraries of other systems.
Their sources are on Maven Central, under the coordinates below.

The jar of concordat-node also contains software.amazon.cryptools:AmazonCorrettoCryptoProvider, under META-INF/concordat.
It is under the Apache License 2.0; see https://github.com/corretto/amazon-corretto-crypto-provider.

The native library of RocksDB also contains Snappy, LZ4, Zstandard, zlib and bzip2, and that of the Amazon Corretto
Crypto Provider contains AWS-LC. Their licences are on the home pages of these projects.
<#list dependencyMap as entry>
<#assign library = entry.getKey()/>

${library.groupId}:${library.artifactId}:${library.version}
<#if library.url??>
    ${library.url}
</#if>
<#list library.licenses as licence>
    licence: ${licence.name!"see"}<#if licence.url??>, ${licence.url}</#if>
<#else>
    licence: ${entry.getValue()?join(", ")}
</#list>
</#list>
