namespace OrleansMl.Storage.Operations;

/// <summary>The result of a database health check.</summary>
/// <param name="Available">Whether it did.</param>
/// <param name="Detail">The error without secrets, or empty on success.</param>
public sealed record DatabaseStatus(bool Available, string Detail);
