namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>A command was rejected as invalid input, before any work began.</summary>
/// <param name="reason">The error message.</param>
public sealed class RejectedException(string reason) : Exception(reason);
