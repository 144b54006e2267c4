using System.Diagnostics.CodeAnalysis;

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

    /// <summary>Converts a <see cref="ClusterKeyAnswer"/>, which is this type's earlier name, to a <see cref="ClusterKeyResponse"/>.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ClusterKeyResponse?(ClusterKeyAnswer? value) =>
        value is null ? null : new() { Id = value.Id, SignsFrom = value.SignsFrom };

    /// <summary>Converts a <see cref="ClusterKeyResponse"/> to a <see cref="ClusterKeyAnswer"/>, which is this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ClusterKeyAnswer?(ClusterKeyResponse? value) =>
        value is null ? null : new() { Id = value.Id, SignsFrom = value.SignsFrom };
}
