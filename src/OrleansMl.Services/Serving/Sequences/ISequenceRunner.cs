using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Prediction;

namespace OrleansMl.Services.Serving.Sequences;

/// <summary>Runs sequence requests on whichever silo holds the sequence's state. Thread-safe.</summary>
public interface ISequenceRunner
{
    /// <summary>Runs a sequence's next request. The resulting state is durable on return.</summary>
    /// <param name="route">Selects the version for a new sequence. Later requests use the sequence's version.</param>
    /// <param name="request">The request, with a sequence id and without the state's inputs.</param>
    /// <param name="cancellationToken">Cancels the wait; the request may still have been applied.</param>
    /// <exception cref="Contracts.InvalidInputException">The sequence is not active, or the request is invalid.</exception>
    /// <exception cref="Contracts.ConflictException">Another call of the sequence has the request's id or step.</exception>
    /// <exception cref="Contracts.OverloadedException">There are too many active sequences, or too many queued requests for this one.</exception>
    /// <exception cref="Contracts.UnavailableException">The request cannot be served now. It was not applied unless the message says otherwise.</exception>
    ValueTask<InferenceResponse> StepAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    );
}
