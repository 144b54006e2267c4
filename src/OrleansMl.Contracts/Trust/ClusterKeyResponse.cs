namespace OrleansMl.Contracts.Trust;

/// <summary>The response to a rotation of the key that signs cluster tokens.</summary>
public sealed record ClusterKeyResponse
{
    /// <summary>The new key's id.</summary>
    public required string Id { get; init; }

    /// <summary>
    /// The time at which the new key starts signing tokens. Every silo loads the new key before that time.
    /// </summary>
    public required DateTimeOffset SignsFrom { get; init; }
}
