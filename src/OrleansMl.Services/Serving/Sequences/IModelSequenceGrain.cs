using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Sequences;

/// <summary>One sequence of calls, by <see cref="Core.Serving.Sequences.SequenceKey"/>.</summary>
[Alias("oml.IModelSequenceGrain")]
internal interface IModelSequenceGrain : IGrainWithStringKey
{
    /// <summary>Runs the next request. The resulting state is durable on return.</summary>
    [Alias("Step")]
    Task<InferenceResponse> StepAsync(SequenceCall call, CancellationToken cancellationToken);
}
