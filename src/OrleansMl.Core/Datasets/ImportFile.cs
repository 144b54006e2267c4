using System.Text.Json.Serialization;
using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Core.Datasets;

/// <summary>A file to import: an artifact, or a path on the silo where the import must run.</summary>
/// <param name="Name">The original file name.</param>
/// <param name="Artifact">An upload's bytes.</param>
/// <param name="Path">The path on that silo.</param>
public sealed record ImportFile(string Name, ArtifactId? Artifact, string? Path)
{
    /// <summary>For a text file that grew: the first line that was not imported before. 0 imports all rows.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public long FirstLine { get; init; }

    /// <summary>Whether a file of this name was imported before with other content, so that its rows may be duplicates.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsRewritten { get; init; }

    /// <summary>For a file that was uploaded by grain calls: its chunks, which the import joins into <see cref="Artifact"/>.</summary>
    public IReadOnlyList<ArtifactId>? Chunks { get; init; }
}
