using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving.Traffic;

/// <summary>The observed outcome of a prediction.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.OutcomeReport")]
public sealed record OutcomeReport
{
    /// <summary>
    /// The report's ID for deduplication, 1 to 200 characters. It defaults to the prediction's ID and row. With a <see cref="Key"/>, it
    /// keeps a repeated report from labeling the key's next case; the clients then generate one per call, and keep it across retries,
    /// unless the report has a <see cref="Value"/>.
    /// </summary>
    [Id(0)]
    [JsonConverter(typeof(ScalarTextConverter))]
    public string? Id { get; init; }

    /// <summary>
    /// The prediction ID from the response (<c>X-Prediction-Id</c>). If the prediction ID is omitted, <see cref="Version"/> and
    /// <see cref="Id"/> are required.
    /// </summary>
    [Id(1)]
    public PredictionId? Prediction { get; init; }

    /// <summary>
    /// The version that made the prediction. Set it if you do not know the prediction ID. An outcome without a prediction ID counts
    /// towards the model's current traffic experiment.
    /// </summary>
    [Id(2)]
    public int? Version { get; init; }

    /// <summary>
    /// The outcome (reward) that the traffic policy uses to compare versions, where higher is better. A binary outcome is 0 or 1, and
    /// a numeric outcome is any finite number. The outcome value is optional if <see cref="Label"/> or <see cref="Actual"/> is given.
    /// </summary>
    [Id(3)]
    public double? Value { get; init; }

    /// <summary>
    /// The ground-truth class, 1 to 1,000 characters. Quality monitoring compares the label with the prediction identified by
    /// <see cref="Prediction"/>.
    /// </summary>
    [Id(4)]
    [JsonConverter(typeof(ScalarTextConverter))]
    public string? Label { get; init; }

    /// <summary>The ground truth for a numeric prediction, or the grade of a ranked candidate. For a class, use <see cref="Label"/>.</summary>
    [Id(5)]
    public double? Actual { get; init; }

    /// <summary>
    /// The index of a row in the prediction request, counted from 0. <see cref="Label"/> or <see cref="Actual"/> is the ground truth for
    /// that row.
    /// </summary>
    [Id(6)]
    public int Row { get; init; }

    /// <summary>The ground truth for token classification: all entities of the text, at most 1,000. An empty list means that it has none.</summary>
    [Id(7)]
    public IReadOnlyList<OutcomeSpan>? Spans { get; init; }

    /// <summary>
    /// For a ranking request that held several queries, the query of this row, 1 to 200 characters. A named query consists of its reported
    /// rows. Without a name, the whole request is one query, and its unreported rows have the grade 0.
    /// </summary>
    [Id(8)]
    [JsonConverter(typeof(ScalarTextConverter))]
    public string? Query { get; init; }

    /// <summary>Whether the outcome replaces an earlier one for the same row. Otherwise, only the first counts.</summary>
    [Id(9)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Correction { get; init; }

    /// <summary>
    /// The value of the request's column that continuous training names as its key, in place of <see cref="Prediction"/>. The outcome
    /// belongs to the latest prediction with that value. Both the prediction and the report need <see cref="Trust.Permission.Report"/>.
    /// </summary>
    [Id(10)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonConverter(typeof(ScalarTextConverter))]
    public string? Key { get; init; }

    /// <summary>Whether the outcome cannot be observed, as for a declined loan. Continuous training then never gives the row a label.</summary>
    [Id(11)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool Unobservable { get; init; }

    /// <summary>
    /// The label that the ground truth is about: the name of its column, in any letter case. The report then counts only for a version that
    /// was trained on that label. If null, it is about whatever its prediction's version predicts.
    /// </summary>
    [Id(12)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? LabelName { get; init; }
}
