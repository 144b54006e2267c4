using System.Globalization;
using System.Reflection;
using OrleansMl.Core.Operations;

namespace OrleansMl.Hosting.Operations;

/// <summary>The metadata that this silo publishes for placement and status.</summary>
internal static class PublishedMetadata
{
    private const int CommitDigits = 8;

    /// <summary>Builds the metadata, keyed by <see cref="SiloMetadataKeys"/>.</summary>
    public static Dictionary<string, string> Create(
        SiloConfiguration configuration,
        string? url,
        string? grpcUrl
    )
    {
        var options = configuration.Silo;
        var metadata = new Dictionary<string, string>
        {
            [SiloMetadataKeys.Name] = options.Name,
            [SiloMetadataKeys.Version] = ReadVersion(),
            [SiloMetadataKeys.Roles] = string.Join(',', options.Roles),
            [SiloMetadataKeys.Accelerators] = string.Join(
                ',',
                options.TrainingDevices().Select(slot => slot.Split(':')[0]).Distinct()
            ),
            [SiloMetadataKeys.Memory] = MemoryShares
                .Of(options)
                .Total.ToString(CultureInfo.InvariantCulture),
        };
        if (configuration.Silo.ServingBudgets() is { Count: > 0 } gpus)
            metadata[SiloMetadataKeys.ServingDevices] = string.Join(
                ',',
                gpus.Select(gpu => gpu.KindName).Distinct(StringComparer.Ordinal)
            );
        if (configuration.RunsCode)
            metadata[SiloMetadataKeys.RunsCode] = "true";
        if (configuration.SharesDatabase)
            metadata[SiloMetadataKeys.ProbesLinks] = "true";

        if (url is not null)
            metadata[SiloMetadataKeys.HttpUrl] = url;
        if (url is not null && options.Roles.Contains(SiloRoles.Gateway))
        {
            metadata[SiloMetadataKeys.GatewayUrl] = url;
            // With TLS one port takes both.
            grpcUrl ??= url.StartsWith("https:", StringComparison.Ordinal) ? url : null;
            if (grpcUrl is not null)
                metadata[SiloMetadataKeys.GrpcUrl] = grpcUrl;
        }
        foreach (var (label, value) in options.Labels)
            metadata[SiloMetadataKeys.LabelPrefix + label] = value;
        return metadata;
    }

    private static string ReadVersion()
    {
        var version = typeof(PublishedMetadata)
            .Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!
            .InformationalVersion;
        var commit = version.IndexOf('+', StringComparison.Ordinal);
        return commit < 0
            ? version
            : version[..Math.Min(version.Length, commit + 1 + CommitDigits)];
    }
}
