using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>A file that a version of the dataset imported.</summary>
/// <param name="Name">The file's name; empty if unknown.</param>
/// <param name="Content">The SHA-256 of the imported bytes.</param>
/// <param name="Bytes">Their number; null if unknown.</param>
internal sealed record EarlierFile(int Version, string Name, ArtifactId Content, long? Bytes)
{
    // Two short files can start with the same rows by coincidence.
    private const int MinRenamedBytes = 1_024;

    /// <summary>Whether a file could be this one with more rows, under the same name or a new one.</summary>
    public bool MayHaveGrownInto(InboxFile file) =>
        Bytes < file.Bytes && (Name == file.Name || Bytes >= MinRenamedBytes);
}
