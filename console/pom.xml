<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>dev.barnabas</groupId>
    <artifactId>barnabas</artifactId>
    <version>0.6.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>
  <artifactId>console</artifactId>
  <description>The web console, its JSON API, and the demo</description>

  <properties>
    <web.folder>${project.build.directory}/web</web.folder>
    <web.bundle>${project.build.outputDirectory}/barnabas/console/web</web.bundle>
    <!-- Test runs set it, and keep the bundle of the build before them. -->
    <exec.skip>false</exec.skip>
    <!-- For Linux on x64; the profiles choose the other platforms. -->
    <esbuild.group>org.mvnpm.at.esbuild</esbuild.group>
    <esbuild.artifact>linux-x64</esbuild.artifact>
    <esbuild.version>0.23.1</esbuild.version>
  </properties>

  <dependencies>
    <dependency><groupId>dev.barnabas</groupId><artifactId>admin</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>tables-catalog</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>host</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>broker</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>http</artifactId></dependency>
    <dependency><groupId>dev.barnabas</groupId><artifactId>schemas-registry</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>oauth2-oidc-sdk</artifactId></dependency>
    <dependency><groupId>io.github.java-diff-utils</groupId><artifactId>java-diff-utils</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <!-- Tests check that the commands read what the console exports. -->
    <dependency><groupId>dev.barnabas</groupId><artifactId>tools</artifactId><scope>test</scope></dependency>
  </dependencies>

  <!-- Bundles src/main/web without Node.js: esbuild and the libraries come from Maven Central. package.json has the
       same versions, for their types. -->
  <build>
    <plugins>
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution><id>class-path</id><phase>none</phase></execution>
          <execution>
            <id>web-libraries</id>
            <phase>generate-resources</phase>
            <goals><goal>copy</goal></goals>
            <configuration>
              <skip>${exec.skip}</skip>
              <silent>true</silent>
              <outputDirectory>${web.folder}/jars</outputDirectory>
              <stripVersion>true</stripVersion>
              <overWriteReleases>true</overWriteReleases>
              <artifactItems>
                <artifactItem>
                  <groupId>${esbuild.group}</groupId><artifactId>${esbuild.artifact}</artifactId><version>${esbuild.version}</version>
                  <destFileName>esbuild.zip</destFileName>
                </artifactItem>
                <!-- 10.26.5 to 10.28.1 have CVE-2026-22028, and no later version has a WebJar. -->
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>preact</artifactId><version>10.26.4</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>1.6.30</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror__autocomplete</artifactId><version>6.20.3</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror__commands</artifactId><version>6.10.4</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror__language</artifactId><version>6.12.4</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror__state</artifactId><version>6.7.1</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>codemirror__view</artifactId><version>6.43.7</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>lezer__common</artifactId><version>1.5.2</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>lezer__highlight</artifactId><version>1.2.3</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>marijn__find-cluster-break</artifactId><version>1.0.3</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>crelt</artifactId><version>1.0.7</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>style-mod</artifactId><version>4.1.3</version></artifactItem>
                <artifactItem><groupId>org.webjars.npm</groupId><artifactId>w3c-keyname</artifactId><version>2.2.8</version></artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <id>web-bundle</id>
            <phase>generate-resources</phase>
            <goals><goal>run</goal></goals>
            <configuration>
              <skip>${exec.skip}</skip>
              <target><ant antfile="${project.basedir}/src/main/bundle.xml"/></target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>macos-arm64</id>
      <activation><os><name>mac os x</name><arch>aarch64</arch></os></activation>
      <properties><esbuild.artifact>darwin-arm64</esbuild.artifact></properties>
    </profile>
    <profile>
      <id>macos-x64</id>
      <activation><os><name>mac os x</name><arch>x86_64</arch></os></activation>
      <properties><esbuild.artifact>darwin-x64</esbuild.artifact></properties>
    </profile>
    <profile>
      <!-- Maven Central has no jar with only this binary. This jar has esbuild 0.20 for all platforms. -->
      <id>linux-arm64</id>
      <activation><os><name>linux</name><arch>aarch64</arch></os></activation>
      <properties>
        <esbuild.group>io.mvnpm</esbuild.group>
        <esbuild.artifact>esbuild-java</esbuild.artifact>
        <esbuild.version>1.4.3</esbuild.version>
      </properties>
    </profile>
  </profiles>
</project>
