namespace OrleansMl.Contracts.Federated;

/// <summary>The response to a device's update.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.UpdateAnswer")]
public sealed record UpdateResponse
{
    /// <summary>The round in which the update is counted, or 0 if the update does not count towards any round.</summary>
    [Id(0)]
    public int Round { get; init; }

    /// <summary>The rejection reason, one of <see cref="UpdateRefusals"/>; null if the update was accepted.</summary>
    [Id(1)]
    public string? Refusal { get; init; }

    /// <summary>A human-readable explanation of why the update was rejected. The text states what the server expected and what it received.</summary>
    [Id(2)]
    public string? Error { get; init; }

    /// <summary>
    /// Whether the update was accepted. The job's <see cref="UpdateDurability"/> setting determines when an accepted update is written to
    /// the database.
    /// </summary>
    public bool Accepted => Refusal is null;
}
