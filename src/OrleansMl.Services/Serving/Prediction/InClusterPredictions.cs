using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Security;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Services.Serving.Routing;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>The entry point of predictions that bypass the gateway: grain calls, and an application's calls within its own silo.</summary>
public sealed class InClusterPredictions(ModelPredictor models, ModelSignatures signatures)
{
    private const int MaxKeyLength = 200;

    /// <inheritdoc cref="IModelInferenceGrain.InferAsync"/>
    public async ValueTask<InferenceResponse> InferAsync(
        InferenceCall call,
        InferenceRequest request,
        CancellationToken cancellationToken
    )
    {
        var route = await RouteAsync(call, cancellationToken);
        try
        {
            await signatures.CheckDatesAsync(route.Version, request, cancellationToken);
        }
        catch (InvalidInputException error)
        {
            models.RecordRejection(route, error);
            throw;
        }
        return await models.PredictAsync(route, request, cancellationToken);
    }

    /// <inheritdoc cref="IModelInferenceGrain.DescribeAsync"/>
    public async Task<ModelDescription> DescribeAsync(
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        var route = await RouteAsync(call, cancellationToken);
        var signature = await signatures.DescribeAsync(
            route.Version,
            route.Snapshot.Serving.Policy,
            cancellationToken
        );
        return new ModelDescription
        {
            Model = route.Version.Name,
            Version = route.Version.Version,
            Inputs = signature.Inputs,
            Outputs = signature.Outputs,
            Signature = signature,
            RowClasses = route.Snapshot.Model.RowClasses,
            Split = route.Split,
        };
    }

    internal ValueTask<InferenceRoute> RouteAsync(
        InferenceCall call,
        CancellationToken cancellationToken
    )
    {
        if (!ResourceName.IsValid(call.Model))
            throw new InvalidInputException($"'{call.Model}' is not a valid model name.");
        if (call.Key?.Length > MaxKeyLength)
            throw new InvalidInputException(
                $"The request's routing key has {call.Key.Length} characters, but the limit is {MaxKeyLength}."
            );

        return models.RouteAsync(
            call with
            {
                NamesVersion = call.Reference is [>= '0' and <= '9', ..],
                Grant = ChangeNotes.Grant,
            },
            cancellationToken
        );
    }
}
