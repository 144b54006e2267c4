namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP response to an API key change.</summary>
public sealed record ApiKeyResponse
{
    /// <summary>The key.</summary>
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>
    /// The complete API key including its secret, which is returned only once. Null when you revoke a key or repeat an earlier request.
    /// </summary>
    public string? Secret { get; init; }

    /// <summary>The silos that have confirmed and applied the change.</summary>
    public IReadOnlyList<string> Confirmed { get; init; } = [];

    /// <summary>
    /// The silos that have not confirmed the API key change. The change takes effect on these silos within the time given by
    /// <see cref="WithinSeconds"/>.
    /// </summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];

    /// <summary>Silos that have not yet confirmed the change to the API key will apply it within this many seconds.</summary>
    public double WithinSeconds { get; init; }
}
