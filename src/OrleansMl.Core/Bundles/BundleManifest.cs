using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Bundles;

/// <summary>The contents of a model bundle, stored in it as <c>bundle.json</c>.</summary>
public sealed record BundleManifest
{
    /// <summary>The format that this release reads and writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The maximum number of versions in a bundle.</summary>
    public const int MaxVersions = 256;

    /// <summary>The maximum size of the manifest, and of each report, drift reference and sample request, which are read into memory.</summary>
    public const int MaxJsonBytes = 64 << 20;

    /// <summary>The version of the bundle format.</summary>
    public required int Format { get; init; }

    /// <summary>The versions, each after those that it needs. The last is the exported one.</summary>
    public required IReadOnlyList<BundleEntry> Versions { get; init; }

    /// <summary>Returns the files that the bundle must contain.</summary>
    public IEnumerable<ArtifactId> GetFiles() =>
        Versions
            .SelectMany(entry =>
                entry.Version.GetFiles().Concat(entry.Reports.Select(report => report.Artifact))
            )
            .Distinct();
}
