using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Trust;

/// <summary>The HTTP response to an API key change.</summary>
public sealed record ApiKeyResponse
{
    /// <summary>The key.</summary>
    public required ApiKeySnapshot Key { get; init; }

    /// <summary>The full key string, shown only once; null for a revocation or a repeated command.</summary>
    public string? Secret { get; init; }

    /// <summary>The silos that have confirmed and applied the change.</summary>
    public IReadOnlyList<string> Confirmed { get; init; } = [];

    /// <summary>The silos that have not confirmed the change; see <see cref="WithinSeconds"/>.</summary>
    public IReadOnlyList<string> Unconfirmed { get; init; } = [];

    /// <summary>The maximum number of seconds until the change also takes effect on the silos that have not confirmed it.</summary>
    public double WithinSeconds { get; init; }

    /// <summary>Converts from this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ApiKeyResponse?(ApiKeyAnswer? value) =>
        value is null
            ? null
            : new()
            {
                Key = value.Key,
                Secret = value.Secret,
                Confirmed = value.Confirmed,
                Unconfirmed = value.Unconfirmed,
                WithinSeconds = value.WithinSeconds,
            };

    /// <summary>Converts to this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ApiKeyAnswer?(ApiKeyResponse? value) =>
        value is null
            ? null
            : new()
            {
                Key = value.Key,
                Secret = value.Secret,
                Confirmed = value.Confirmed,
                Unconfirmed = value.Unconfirmed,
                WithinSeconds = value.WithinSeconds,
            };
}
