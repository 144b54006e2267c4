namespace OrleansMl.Core.Connections.Buckets;

/// <summary>A listed object. Its key is relative to the connection's prefix, and its ETag changes with its content.</summary>
public sealed record BucketObject(string Key, long Bytes, string ETag);
