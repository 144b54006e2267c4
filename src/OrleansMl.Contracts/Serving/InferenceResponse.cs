using System.Text.Json.Serialization;

namespace OrleansMl.Contracts.Serving;

/// <summary>The response of a model version.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceResponse")]
public sealed record InferenceResponse
{
    /// <summary>The note on each prediction of a response with <see cref="IsUnstored"/>.</summary>
    internal const string UnstoredNote =
        "the database did not store this prediction in time, so its outcome may be unknown";

    /// <summary>The model's name.</summary>
    [Id(0)]
    public required string Model { get; init; }

    /// <summary>The version that served the request.</summary>
    [Id(1)]
    public required int Version { get; init; }

    /// <summary>The request's ID.</summary>
    [Id(2)]
    public string? Id { get; init; }

    /// <summary>The outputs.</summary>
    [Id(3)]
    public required IReadOnlyList<InferenceTensor> Outputs { get; init; }

    /// <summary>Whether the response came from the cache, because an identical request was served earlier.</summary>
    [Id(4)]
    public bool IsCached { get; init; }

    /// <summary>
    /// The feature store snapshot from which features were read. The snapshot is null if the model uses no stored features or the
    /// caller sent all feature values.
    /// </summary>
    [Id(5)]
    public long? FeatureSnapshot { get; init; }

    /// <summary>A summary of the feature store lookups for the request's rows, or null if no feature was looked up.</summary>
    [Id(6)]
    public Datasets.FeatureJoinSummary? Features { get; init; }

    /// <summary>
    /// The ID with which to report the outcome. Null unless the model's serving policy has a <c>traffic</c> section.
    /// </summary>
    [Id(7)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public Traffic.PredictionId? PredictionId { get; init; }

    /// <summary>
    /// Whether continuous training could not store the prediction before the response, because the database was down or stalled. The silo
    /// keeps trying, but a crash or a long outage loses the prediction.
    /// </summary>
    [Id(8)]
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool IsUnstored { get; init; }

    /// <summary>
    /// The pooled memory that holds the output tensors, or null if the tensors use ordinary garbage-collected memory. The caller releases
    /// this memory when it is done with the response. If you need the outputs for longer, call <see cref="TensorMemory.Hold"/> before the
    /// memory is released. This property is not serialized.
    /// </summary>
    [JsonIgnore]
    [field: NonSerialized]
    public TensorMemory? Memory { get; init; }

    /// <summary>Releases the outputs' memory. The caller may call this method once, after it has finished reading the outputs.</summary>
    public void Release() => Memory?.Release();
}
