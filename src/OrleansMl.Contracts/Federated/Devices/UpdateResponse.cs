using System.Diagnostics.CodeAnalysis;

namespace OrleansMl.Contracts.Federated;

/// <summary>The response to a device's update.</summary>
public sealed record UpdateResponse
{
    /// <summary>The round in which the update is counted, or 0 if the update does not count towards any round.</summary>
    public int Round { get; init; }

    /// <summary>The rejection reason, one of <see cref="UpdateRefusals"/>; null if the update was accepted.</summary>
    public string? Refusal { get; init; }

    /// <summary>A human-readable explanation of why the update was rejected. The text states what the server expected and what it received.</summary>
    public string? Error { get; init; }

    /// <summary>
    /// Whether the update was accepted. The job's <see cref="UpdateDurability"/> setting determines when an accepted update is written to
    /// the database.
    /// </summary>
    public bool Accepted => Refusal is null;

    /// <summary>Converts an <see cref="UpdateAnswer"/>, the earlier name of this type, to an <see cref="UpdateResponse"/>.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UpdateResponse?(UpdateAnswer? value) =>
        value is null
            ? null
            : new()
            {
                Round = value.Round,
                Refusal = value.Refusal,
                Error = value.Error,
            };

    /// <summary>Converts an <see cref="UpdateResponse"/> to an <see cref="UpdateAnswer"/>, the earlier name of this type.</summary>
    [return: NotNullIfNotNull(nameof(value))]
    public static implicit operator UpdateAnswer?(UpdateResponse? value) =>
        value is null
            ? null
            : new()
            {
                Round = value.Round,
                Refusal = value.Refusal,
                Error = value.Error,
            };
}
