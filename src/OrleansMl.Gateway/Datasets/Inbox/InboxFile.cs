using OrleansMl.Contracts.Artifacts;

namespace OrleansMl.Gateway.Datasets.Inbox;

/// <summary>A file of the inbox, and the part of it that is new.</summary>
/// <param name="Bytes">How many of its bytes are imported. The file may be longer by now.</param>
/// <param name="Content">The SHA-256 of the file when it was examined.</param>
internal sealed record InboxFile(string Path, long Bytes, ArtifactId Content)
{
    public string Name => System.IO.Path.GetFileName(Path);

    /// <summary>The first line that was not imported before; 0 for a new file.</summary>
    public long FirstLine { get; init; }

    /// <summary>The earlier import that read <see cref="FirstLine"/> while it was incomplete; null if none did.</summary>
    public (int Version, string Name)? Truncated { get; init; }

    /// <summary>Whether a file of this name was imported before and this one does not start with its content.</summary>
    public bool IsRewritten { get; init; }
}
