using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Trust;

/// <summary>The response to a rotation of the key that signs cluster tokens.</summary>
public sealed record ClusterKeyResponse
{
    /// <summary>The new key's id.</summary>
    public required string Id { get; init; }

    /// <summary>When the new key starts signing. By that time, every silo has loaded the new key.</summary>
    public required DateTimeOffset SignsFrom { get; init; }

    /// <summary>Converts from this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ClusterKeyResponse?(ClusterKeyAnswer? value) =>
        value is null ? null : new() { Id = value.Id, SignsFrom = value.SignsFrom };

    /// <summary>Converts to this type's earlier name.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator ClusterKeyAnswer?(ClusterKeyResponse? value) =>
        value is null ? null : new() { Id = value.Id, SignsFrom = value.SignsFrom };
}
