namespace OrleansMl.Core.Security;

/// <summary>A secret of the cluster.</summary>
/// <param name="Id">The key ID that tokens carry.</param>
/// <param name="Secret">32 random bytes.</param>
/// <param name="CreatedAt">The creation time, by the creating silo's clock.</param>
public sealed record ClusterKey(string Id, ReadOnlyMemory<byte> Secret, DateTimeOffset CreatedAt);
