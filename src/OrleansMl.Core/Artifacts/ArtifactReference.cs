using System.Globalization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Artifacts;

/// <summary>A stored reference to an artifact.</summary>
/// <param name="Owner">The owner, or the first of several consecutive dataset versions.</param>
/// <param name="Artifact">The artifact.</param>
/// <param name="LastVersion">The last of those dataset versions; null if there is only <paramref name="Owner"/>.</param>
public sealed record ArtifactReference(string Owner, ArtifactId Artifact, int? LastVersion = null)
{
    /// <summary>Splits an owner such as <c>dataset/orders@7</c> into <c>dataset/orders@</c> and 7; null for other kinds of owner.</summary>
    public static (string Prefix, int Version)? ParseDatasetVersion(string owner)
    {
        var start = owner.LastIndexOf('@') + 1;
        return
            owner.StartsWith("dataset/", StringComparison.Ordinal)
            && int.TryParse(
                owner.AsSpan(start),
                NumberStyles.None,
                CultureInfo.InvariantCulture,
                out var version
            )
            ? (owner[..start], version)
            : null;
    }

    /// <summary>Returns every owner that this reference stands for.</summary>
    public IEnumerable<string> GetOwners() =>
        LastVersion is { } last && ParseDatasetVersion(Owner) is var (prefix, first)
            ? Enumerable.Range(first, last - first + 1).Select(version => $"{prefix}{version}")
            : [Owner];
}
