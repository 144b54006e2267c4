using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Sequences;
using OrleansMl.Services.Serving;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Sequences;

namespace OrleansMl.Grains.Serving.Sequences;

/// <summary>
/// Forwards a request to its sequence's grain. A request with an ID or step is retried once if that grain's silo fails.
/// </summary>
internal sealed class ClusterSequences(IGrainFactory grains) : ISequenceRunner
{
    public async ValueTask<InferenceResponse> StepAsync(
        InferenceRoute route,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var sequence = request.Parameters.SequenceId!;
        if (request.Parameters.Explain is not null)
            throw new InvalidInputException(
                "The parameter 'explain' cannot be combined with 'sequence_id'. To get an explanation, omit 'sequence_id' and send the sequence's state as inputs."
            );

        var grain = grains.GetGrain<IModelSequenceGrain>(SequenceKey.Of(route.Call, sequence));
        var call = new SequenceCall
        {
            Version = route.Version,
            Policy = route.Snapshot.Serving.Policy.Sequences!,
            Request = request,
        };

        try
        {
            return await grain.StepAsync(call, cancellationToken);
        }
        catch (OrleansMessageRejectionException error) when (!SequenceRules.IsRepeatable(request))
        {
            throw new UnavailableException(
                $"The silo that held sequence '{sequence}' failed during the request. The request may or may not have been applied. Restart the sequence. To make future requests safe to retry, set 'id' or 'sequence_step' on each one.",
                error
            );
        }
        catch (OrleansMessageRejectionException)
        {
            return await grain.StepAsync(call, cancellationToken);
        }
    }
}
