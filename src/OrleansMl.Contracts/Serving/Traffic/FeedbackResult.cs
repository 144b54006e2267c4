using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The response to a request that reports prediction outcomes. It is returned after all changes are stored durably.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.FeedbackResult")]
public sealed record FeedbackResult
{
    /// <summary>The number of newly counted outcomes.</summary>
    [Id(0)]
    public int Counted { get; init; }

    /// <summary>The number of outcomes that were ignored because an outcome with the same ID was already counted.</summary>
    [Id(1)]
    public int Repeated { get; init; }

    /// <summary>
    /// The number of outcomes rejected because they were reported too long after the prediction (see <c>feedbackWindowSeconds</c>).
    /// </summary>
    [Id(2)]
    public int Late { get; init; }

    /// <summary>
    /// The result of joining the reported ground truth with stored predictions. The join result is null if no ground truth was
    /// reported or the model's quality is not monitored.
    /// </summary>
    [Id(3)]
    public JoinResult? Quality { get; init; }

    /// <summary>The number of corrections that replaced a different value.</summary>
    [Id(4)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public int Corrected { get; init; }
}
