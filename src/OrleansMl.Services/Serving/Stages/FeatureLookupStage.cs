using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Stages;

/// <summary>Looks up the features that a request omits.</summary>
internal sealed class FeatureLookupStage(
    ModelSignature signature,
    ModelSignatures signatures,
    IInputFeatures features
) : IRequestStage
{
    public async ValueTask<PreparedCall> PrepareAsync(
        PreparedCall call,
        CancellationToken cancellationToken
    )
    {
        var route = call.Route;
        var (completed, snapshot, summary, imputed) = await features.CompleteAsync(
            route.Version,
            call.Request,
            route.Call.IsJoined,
            cancellationToken
        );
        if (imputed is not null)
            route = route with { Call = route.Call with { Imputed = imputed } };
        if (
            route.Snapshot.Serving.Policy.Watch?.Payloads is not null
            && completed.Inputs is [var first, ..]
        )
        {
            // The shape is not validated yet, but a row takes at least one byte.
            var rows = Math.Clamp(TensorElement.Rows(first), 0, first.Data.Length);
            var callers = await signatures.OfCallersAsync(route.Version, cancellationToken);
            var keys = LookupKeys.Copy(signature, callers, call.Request.Inputs, rows);
            route = route with { Call = route.Call with { Keys = keys } };
        }

        return new(route, completed) { FeatureSnapshot = snapshot, Features = summary };
    }

    public InferenceResponse Finish(in PreparedCall call, InferenceResponse response) =>
        call.FeatureSnapshot is null
            ? response
            : response with
            {
                FeatureSnapshot = call.FeatureSnapshot,
                Features = call.Features,
            };
}
