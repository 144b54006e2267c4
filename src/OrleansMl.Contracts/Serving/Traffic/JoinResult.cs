using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>
/// The result of joining reported ground truth with stored predictions. It is returned after all changes are stored durably.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.JoinResult")]
public sealed record JoinResult
{
    /// <summary>The number of outcomes joined with their predictions.</summary>
    [Id(0)]
    public int Joined { get; init; }

    /// <summary>
    /// The number of duplicate outcomes. If several outcomes are reported for the same row of a prediction, only the first outcome is
    /// kept.
    /// </summary>
    [Id(1)]
    public int Repeated { get; init; }

    /// <summary>
    /// The number of outcomes for which no stored prediction was found. The prediction may have been left out of the stored sample,
    /// deleted, or made while quality monitoring was off.
    /// </summary>
    [Id(2)]
    public int Unknown { get; init; }

    /// <summary>Why ground truth could not be used, such as a class for a numeric prediction. It is counted in <see cref="Unknown"/>.</summary>
    [Id(3)]
    public string? Warning { get; init; }

    /// <summary>The number of corrections that replaced a different ground truth.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Corrected { get; init; }

    /// <summary>
    /// How many of the <see cref="Repeated"/> outcomes may have been those of new cases: they had a key and no ID, and equaled the key's
    /// last report, although the key had been predicted again.
    /// </summary>
    [Id(5)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Ambiguous { get; init; }

    /// <summary>How many of the <see cref="Unknown"/> outcomes named another label than their prediction's. That can still get its own.</summary>
    [Id(6)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Mismatched { get; init; }
}
