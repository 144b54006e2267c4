using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Moves the columns that only continuous training stores from the request to the call.</summary>
internal sealed class KeptColumnsStage(
    ModelSignature signature,
    RetrainingPolicy policy,
    ModelSignatures signatures,
    Lazy<IInputFeatures>? features
) : IRequestStage
{
    public bool IsNeeded(InferenceRequest request) =>
        policy is { Key: not null } or { Keep.Count: > 0 } or { HasRule: true }
        || (policy.CandidateInputs is not null && request.Inputs?.Count != signature.Inputs.Count);

    public async ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    )
    {
        var route = call.Route;
        var accepted = await signatures.OfCallersAsync(route.Version, cancellationToken);
        var (request, kept) = KeptColumns.Take(call.Request, signature, accepted, policy);
        if (policy is { HasRule: true, IsStopped: false } && features is not null)
            kept = await UnusedFeatures.AddAsync(
                kept,
                route,
                signature,
                call.Request,
                signatures,
                features.Value,
                cancellationToken
            );

        return call with
        {
            Route = route with { Call = route.Call with { Kept = kept } },
            Request = request,
        };
    }
}
