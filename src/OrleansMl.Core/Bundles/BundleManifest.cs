using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Artifacts;

namespace OrleansMl.Core.Bundles;

/// <summary>The contents of a model bundle, stored in it as <c>bundle.json</c>.</summary>
public sealed record BundleManifest
{
    /// <summary>The format of a bundle whose files are all whole.</summary>
    public const int WholeFormat = 1;

    /// <summary>The format that adds <see cref="Layouts"/>.</summary>
    public const int SplitFormat = 2;

    /// <summary>The maximum number of versions in a bundle.</summary>
    public const int MaxVersions = 256;

    /// <summary>The maximum size of the manifest, and of each report, drift reference and sample request, which are read into memory.</summary>
    public const int MaxJsonBytes = 64 << 20;

    /// <summary>The version of the bundle format.</summary>
    public required int Format { get; init; }

    /// <summary>The versions, each after those that it needs. The last is the exported one.</summary>
    public required IReadOnlyList<BundleEntry> Versions { get; init; }

    /// <summary>The files that the archive holds as parts, because they have tensors in common.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ArtifactLayout>? Layouts { get; init; }

    /// <summary>Returns the whole files and parts that the archive must contain.</summary>
    public IEnumerable<ArtifactId> GetArchivedFiles() =>
        GetFiles()
            .Except(Layouts?.Select(layout => layout.Id) ?? [])
            .Union(
                Layouts?.SelectMany(layout =>
                    layout.Parts.Select(part => part.Id).Append(layout.Remainder)
                )
                    ?? []
            );

    /// <summary>Returns the files of the versions and their reports.</summary>
    public IEnumerable<ArtifactId> GetFiles() =>
        Versions
            .SelectMany(entry =>
                entry.Version.GetFiles().Concat(entry.Reports.Select(report => report.Artifact))
            )
            .Distinct();
}
