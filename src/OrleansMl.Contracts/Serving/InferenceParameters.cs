using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Contracts.Serving;

/// <summary>The options of a request: the supported <c>parameters</c> of the Open Inference Protocol.</summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceParameters")]
public sealed record InferenceParameters
{
    /// <summary>The empty set of parameters.</summary>
    public static InferenceParameters None { get; } = new();

    /// <summary><c>priority</c>: 1 is the highest, 0 the model's default.</summary>
    [Id(0)]
    public int Priority { get; init; }

    /// <summary><c>timeout</c>, in microseconds from when the request was read; 0: the model's default.</summary>
    [Id(1)]
    public long TimeoutMicroseconds { get; init; }

    /// <summary><c>sequence_id</c>: the request's sequence; a numeric ID is converted to a decimal string. Null if there is none.</summary>
    [Id(2)]
    public string? SequenceId { get; init; }

    /// <summary><c>sequence_start</c>.</summary>
    [Id(3)]
    public bool SequenceStart { get; init; }

    /// <summary><c>sequence_end</c>.</summary>
    [Id(4)]
    public bool SequenceEnd { get; init; }

    /// <summary><c>explain</c>: how to explain the prediction; null for no explanation.</summary>
    [Id(5)]
    public ExplanationRequest? Explain { get; init; }

    /// <summary><c>sequence_step</c>: the request's position in its sequence, from 1. The request is applied at most once, and only at this position. 0 means the next position.</summary>
    [Id(6)]
    public long SequenceStep { get; init; }
}
