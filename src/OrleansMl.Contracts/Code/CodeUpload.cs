namespace OrleansMl.Contracts.Code;

/// <summary>Uploaded code: one file, or a folder's files.</summary>
public sealed record CodeUpload
{
    /// <summary>The value for a task's <c>code</c> key, <c>sha256:…</c>. The same files always get the same ID.</summary>
    public required string Code { get; init; }

    /// <summary>The number of files.</summary>
    public required int Files { get; init; }

    /// <summary>Their total size in bytes.</summary>
    public required long Bytes { get; init; }
}
