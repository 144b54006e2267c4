using OrleansMl.Contracts.Serving.Traffic;

namespace OrleansMl.Contracts.Serving.Explanations;

/// <summary>Names a stored prediction to explain, either by its ID or by its key.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.StoredPredictionQuery")]
public sealed record StoredPredictionQuery
{
    /// <summary>The prediction's ID.</summary>
    [Id(0)]
    public PredictionId? Prediction { get; init; }

    /// <summary>The row of that request, from 0.</summary>
    [Id(1)]
    public int Row { get; init; }

    /// <summary>A value of the column that continuous training has as its key. It stands for the latest prediction with that value.</summary>
    [Id(2)]
    public string? Key { get; init; }

    /// <summary>The method, the baseline and the class; null for sampled Shapley values against a typical training row.</summary>
    [Id(3)]
    public ExplanationRequest? Explain { get; init; }
}
