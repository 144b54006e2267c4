using OrleansMl.Contracts.Serving.Explanations;

namespace OrleansMl.Contracts.Serving;

/// <summary>
/// The options of an inference request, which correspond to the supported <c>parameters</c> of the Open Inference Protocol.
/// </summary>
[GenerateSerializer, Immutable]
[Alias("oml.InferenceParameters")]
public sealed record InferenceParameters
{
    /// <summary>The empty set of parameters.</summary>
    public static InferenceParameters None { get; } = new();

    /// <summary>
    /// The request's priority (<c>priority</c>), where 1 is the highest. A value of 0 selects the model's default priority.
    /// </summary>
    [Id(0)]
    public int Priority { get; init; }

    /// <summary>
    /// The request's timeout (<c>timeout</c>) in microseconds, measured from when the server read the request. A value of 0 selects
    /// the model's default timeout.
    /// </summary>
    [Id(1)]
    public long TimeoutMicroseconds { get; init; }

    /// <summary>
    /// The ID of the sequence that the request belongs to (<c>sequence_id</c>), or null if the request is not part of a sequence. A
    /// numeric sequence ID is converted to a decimal string.
    /// </summary>
    [Id(2)]
    public string? SequenceId { get; init; }

    /// <summary>Whether the request starts its sequence (<c>sequence_start</c>).</summary>
    [Id(3)]
    public bool SequenceStart { get; init; }

    /// <summary>Whether the request ends its sequence (<c>sequence_end</c>).</summary>
    [Id(4)]
    public bool SequenceEnd { get; init; }

    /// <summary>The options for explaining the prediction (<c>explain</c>), or null to request no explanation.</summary>
    [Id(5)]
    public ExplanationRequest? Explain { get; init; }

    /// <summary>
    /// The request's position in its sequence (<c>sequence_step</c>), starting at 1. A request with a step number is applied at most
    /// once, and only at that position in the sequence. With step 0, the request simply takes the next position.
    /// </summary>
    [Id(6)]
    public long SequenceStep { get; init; }
}
