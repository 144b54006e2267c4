namespace OrleansMl.Contracts.Code;

/// <summary>Uploaded code: one file, or a folder's files.</summary>
public sealed record CodeUpload
{
    /// <summary>
    /// The ID of the uploaded code, in the form <c>sha256:…</c>. In a task's definition, set <c>code</c> to this ID. The same files
    /// always get the same ID.
    /// </summary>
    public required string Code { get; init; }

    /// <summary>The number of files.</summary>
    public required int Files { get; init; }

    /// <summary>The total size of the uploaded files, in bytes.</summary>
    public required long Bytes { get; init; }
}
