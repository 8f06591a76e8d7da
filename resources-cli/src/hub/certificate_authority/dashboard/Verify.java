import java.io.FileInputStream;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** For each directory, prints whether a client that trusts its file `root` accepts its file `chain`. */
class Verify {
    public static void main(String[] dirs) throws Exception {
        var reader = CertificateFactory.getInstance("X.509");
        for (var dir : dirs) {
            var store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setCertificateEntry("hub", reader.generateCertificate(new FileInputStream(dir + "/root")));
            var trust = TrustManagerFactory.getInstance("PKIX");
            trust.init(store);
            var chain = reader.generateCertificates(new FileInputStream(dir + "/chain"));
            try {
                var manager = (X509TrustManager) trust.getTrustManagers()[0];
                manager.checkServerTrusted(chain.toArray(new X509Certificate[0]), "UNKNOWN");
                System.out.println("accepted");
            } catch (Exception error) {
                System.out.println(error);
            }
        }
    }
}
