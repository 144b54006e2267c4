using System.Data.Common;
using OrleansMl.Client;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Core.Events;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Serving.Recommendations;

namespace OrleansMl.Hosting.Applications;

/// <summary>Predicts and publishes without a grain call, which would cost more than a small model or an event does. Only a retry goes through grains.</summary>
internal sealed class InProcessCalls(
    IGrainFactory grains,
    Lazy<InClusterPredictions> predictions,
    Lazy<RecommendationService> recommender,
    Lazy<IEventPublisher> publisher,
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

    public override Task<RecommendationResponse> RecommendAsync(
        string model,
        string? reference,
        RecommendationRequest request,
        CancellationToken token
    ) =>
        RunAsync(
            () => recommender.Value.RecommendAsync(new(model, reference ?? ""), request, token),
            () => base.RecommendAsync(model, reference, request, token),
            token
        );

    public override Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        EventMessage[] messages,
        CancellationToken token
    ) =>
        RunAsync(
            () => publisher.Value.PublishAsync(topic, messages, token),
            () => base.PublishAsync(topic, messages, token),
            token
        );

    private static async Task<T> RunAsync<T>(
        Func<Task<T>> here,
        Func<Task<T>> throughGrain,
        CancellationToken token
    )
    {
        try
        {
            Task<T> running;
            using (InvariantCultureScope.Enter())
                running = here();

            return await running.WaitAsync(DefaultTimeout, TimeProvider.System, token);
        }
        catch (Exception error) when (IsTransient(error))
        {
            return await throughGrain();
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw GrainErrors.Describe(error);
        }
    }

    private static bool IsTransient(Exception error) =>
        error is UnavailableException or OverloadedException or OrleansException or DbException;
}
