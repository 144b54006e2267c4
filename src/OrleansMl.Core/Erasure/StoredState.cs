namespace OrleansMl.Core.Erasure;

/// <summary>A grain's state as the database stores it.</summary>
/// <param name="Type">The name of the state, which is also the grain's type.</param>
/// <param name="Key">The grain's key.</param>
/// <param name="Json">The state.</param>
public sealed record StoredState(string Type, string Key, string Json);
