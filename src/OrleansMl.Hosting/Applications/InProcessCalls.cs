using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Hosting.Applications;

/// <summary>Predicts without a grain call, which would cost more than a small model does. Only a retry goes through grains.</summary>
internal sealed class InProcessCalls(
    IGrainFactory grains,
    Lazy<InClusterPredictions> predictions,
    Lazy<RecommendationService> recommender,
    Lazy<ISiloStatusOracle> silo
) : GrainCalls(grains)
{
    private static readonly TimeSpan DefaultTimeout = new OrleansMlClientOptions().Timeout;

    public override void RequireStarted()
    {
        if (silo.Value.CurrentStatus is SiloStatus.None or SiloStatus.Created or SiloStatus.Joining)
            throw new InvalidOperationException(
                "Training needs a running silo, but this one has not started. Train in a startup task of the default stage, in a hosted service that is added after UseOrleans, or after the host's StartAsync."
            );
    }

    public override async ValueTask<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions options,
        CancellationToken token
    )
    {
        try
        {
            ValueTask<InferenceResponse> running;
            using (InvariantCultureScope.Enter())
                running = predictions.Value.InferAsync(
                    new(model, options.Reference ?? "", options.Key),
                    request,
                    token
                );

            return running.IsCompleted
                ? await running
                : await running
                    .AsTask()
                    .WaitAsync(options.Timeout ?? DefaultTimeout, TimeProvider.System, token);
        }
        catch (Exception error) when (IsTransient(error))
        {
            return await base.InferAsync(model, request, options, token);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw GrainErrors.Describe(error);
        }
    }

    public override async Task<RecommendationResponse> RecommendAsync(
        string model,
        string? reference,
        RecommendationRequest request,
        CancellationToken token
    )
    {
        try
        {
            Task<RecommendationResponse> running;
            using (InvariantCultureScope.Enter())
                running = recommender.Value.RecommendAsync(
                    new(model, reference ?? ""),
                    request,
                    token
                );
            return await running.WaitAsync(DefaultTimeout, TimeProvider.System, token);
        }
        catch (Exception error) when (IsTransient(error))
        {
            return await base.RecommendAsync(model, reference, request, token);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw GrainErrors.Describe(error);
        }
    }

    private static bool IsTransient(Exception error) =>
        error is UnavailableException or OverloadedException or OrleansException;
}
