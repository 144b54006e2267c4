using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using OrleansMl.Contracts.Trust.Tls;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Silo.Security;

/// <summary>Exports the expiry times of this silo's current certificate files as metrics.</summary>
internal static class CertificateExpiry
{
    private static readonly ConcurrentDictionary<string, CertificateSource> Sources = new();
    private static readonly Meter Meter = new(SiloTelemetry.Name);

    static CertificateExpiry() =>
        Meter.CreateObservableGauge(
            "oml.certificate.expiry",
            Read,
            "s",
            "Expiry time of each of the silo's certificates (http or cluster), in seconds since 1970"
        );

    /// <summary>Adds a certificate.</summary>
    /// <param name="use">The certificate's purpose.</param>
    public static void Watch(string use, CertificateSource source) => Sources[use] = source;

    private static IEnumerable<Measurement<double>> Read() =>
        Sources.Select(one => new Measurement<double>(
            new DateTimeOffset(one.Value.Current.TargetCertificate.NotAfter).ToUnixTimeSeconds(),
            new KeyValuePair<string, object?>("use", one.Key)
        ));
}
