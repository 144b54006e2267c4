using OrleansMl.Contracts.Serving;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Completes a request before its version runs. One instance serves all requests to a version under one policy, so it must be thread-safe.</summary>
public interface IRequestStage
{
    /// <summary>Returns whether a request must be prepared. If one stage of a route needs that, all of them run.</summary>
    bool IsNeeded(InferenceRequest request) => true;

    /// <exception cref="Contracts.InvalidInputException">The request lacks something that the stage needs.</exception>
    ValueTask<PreparedCall> PrepareAsync(PreparedCall call, CancellationToken cancellationToken);

    /// <summary>Adds what the stage has learned to the response, after the observers have seen it.</summary>
    InferenceResponse Finish(in PreparedCall call, InferenceResponse response) => response;
}
