using OrleansMl.Contracts.Models;

namespace OrleansMl.Contracts.Federated;

/// <summary>A finished round.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.RoundRecord")]
public sealed record RoundRecord
{
    /// <summary>The round's number, from 1.</summary>
    [Id(0)]
    public required int Round { get; init; }

    /// <summary>The phase in which the round ended: <see cref="RoundPhase.Done"/> or <see cref="RoundPhase.Failed"/>.</summary>
    [Id(1)]
    public required RoundPhase Phase { get; init; }

    /// <summary>The number of devices that received the round's task.</summary>
    [Id(2)]
    public int Selected { get; init; }

    /// <summary>The number of accepted updates.</summary>
    [Id(3)]
    public int Accepted { get; init; }

    /// <summary>The number of rejected updates by reason; see <see cref="UpdateRefusals"/>.</summary>
    [Id(4)]
    public IReadOnlyDictionary<string, int> Refused { get; init; } = new Dictionary<string, int>();

    /// <summary>When the round opened.</summary>
    [Id(5)]
    public DateTimeOffset OpenedAt { get; init; }

    /// <summary>When the round stopped accepting updates.</summary>
    [Id(6)]
    public DateTimeOffset SealedAt { get; init; }

    /// <summary>When the round ended.</summary>
    [Id(7)]
    public DateTimeOffset EndedAt { get; init; }

    /// <summary>The round's result; null if it failed.</summary>
    [Id(8)]
    public CombinedRound? Result { get; init; }

    /// <summary>The version registered from the round's weights; null if the round did not register a version.</summary>
    [Id(9)]
    public ModelVersionId? Version { get; init; }

    /// <summary>The reason why the round failed.</summary>
    [Id(10)]
    public string? Error { get; init; }

    /// <summary>
    /// The number of devices that reached each of the <see cref="RoundSteps"/>, as reported by gateways. A device that reached a step is
    /// also counted in all earlier steps. Empty if no counts were recorded.
    /// </summary>
    [Id(11)]
    public IReadOnlyDictionary<string, int> Steps { get; init; } = new Dictionary<string, int>();

    /// <summary>
    /// The model versions registered in this round, one per model. The list applies to jobs that train several models. <see cref="Version"/> is the first
    /// entry of <c>Versions</c>.
    /// </summary>
    [Id(12)]
    public IReadOnlyList<ModelVersionId> Versions { get; init; } = [];

    /// <summary>The total size in bytes of the weights that devices downloaded, as reported by gateways.</summary>
    [Id(13)]
    public long BytesDown { get; init; }

    /// <summary>The total size in bytes of the updates that devices sent, including rejected updates.</summary>
    [Id(14)]
    public long BytesUp { get; init; }

    /// <summary>
    /// The number of check-ins that got no task because the device lacked something, such as <c>memory</c>, <c>operator Conv</c> or
    /// <c>capability graph</c>. Null if there were none.
    /// </summary>
    [Id(30)]
    public IReadOnlyDictionary<string, int>? Declined { get; init; }

    /// <summary>What the round measured instead of training: <c>evaluation</c> or <c>statistics</c>. Null for a training round.</summary>
    [Id(31)]
    public string? Measured { get; init; }

    /// <summary>
    /// The number of examples that the devices skipped, by <c>missing.COLUMN</c> or <c>invalid.COLUMN</c>. Null if there were none, and with
    /// differential privacy or secure aggregation.
    /// </summary>
    [Id(32)]
    public IReadOnlyDictionary<string, long>? SkippedExamples { get; init; }

    /// <summary>
    /// The number of examples that the devices used despite a value out of range (<c>bounded.COLUMN</c>) or an unknown category
    /// (<c>unknown.COLUMN</c>). Null if there were none, and with differential privacy or secure aggregation.
    /// </summary>
    [Id(80)]
    public IReadOnlyDictionary<string, long>? FlaggedExamples { get; init; }
}
