namespace OrleansMl.Code.Running;

/// <summary>A file or symbolic link in one of an attempt's folders.</summary>
internal sealed record AttemptFile(string Path, long Bytes, DateTimeOffset WrittenAt, bool IsLink);
