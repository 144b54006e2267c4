using OrleansMl.Contracts;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Services.Operations;
using OrleansMl.Services.Serving.Prediction;
using OrleansMl.Services.Work.Shards;
using Polly;

namespace OrleansMl.Services.Scoring;

/// <summary>Calls a job's model in batches, retrying while it is overloaded or unavailable.</summary>
public sealed class ScoringCalls(ModelPredictor models, TimeProvider time)
{
    private static readonly RetryPolicy Retry = new(
        new()
        {
            MaxRetryAttempts = 7,
            Delay = TimeSpan.FromMilliseconds(200),
            BackoffType = DelayBackoffType.Exponential,
            ShouldHandle = args => new(IsTransient(args.Outcome.Exception)),
        }
    );

    // All pauses together are much shorter, so a version that is unavailable for longer is not retried.
    private static readonly TimeSpan LongestOutage = TimeSpan.FromMinutes(1);

    private bool IsUnmonitored { get; init; }

    private ExplanationRequest? Explain { get; init; }

    private Func<
        IReadOnlyList<InferenceTensor>,
        Task<IReadOnlyList<InferenceTensor>>
    >? Model { get; init; }

    /// <summary>The models on the task's compute slot, and the prediction path that leads to them.</summary>
    private (ISlotModels Models, ModelPredictor Predictor)? Slot { get; init; }

    /// <summary>Returns an instance that runs versions on a compute slot, if there is one.</summary>
    public ScoringCalls OnSlot(ISlotModels? slot) =>
        slot is null
            ? this
            : new(models, time) { IsUnmonitored = IsUnmonitored, Slot = (slot, models.With(slot)) };

    /// <summary>
    /// Scores the parts of a table and returns their results in order. On a compute slot, several parts are in flight, so that reading
    /// and decoding overlap with the model. The serving silos get one at a time, which leaves their other threads to online requests.
    /// </summary>
    /// <param name="hasScored">Whether the models have scored a row. Until then, a rejected part fails the task, so no other starts.</param>
    public async IAsyncEnumerable<TResult> OverlapAsync<TPart, TResult>(
        IEnumerable<TPart> parts,
        Func<TPart, Task<TResult>> score,
        Func<bool> hasScored
    )
    {
        Queue<Task<TResult>> running = [];
        try
        {
            foreach (var part in parts)
            {
                running.Enqueue(score(part));
                if (running.Count >= (hasScored() ? Slot?.Models.Concurrency ?? 1 : 1))
                    yield return await running.Dequeue();
            }
            while (running.TryDequeue(out var next))
                yield return await next;
        }
        finally
        {
            // They read files that the caller is about to release.
            await Task.WhenAll(running.Cast<Task>())
                .ConfigureAwait(
                    ConfigureAwaitOptions.SuppressThrowing
                        | ConfigureAwaitOptions.ContinueOnCapturedContext
                );
        }
    }

    /// <summary>Returns an instance that runs the caller's own model instead of a served version.</summary>
    internal ScoringCalls WithModel(
        Func<IReadOnlyList<InferenceTensor>, Task<IReadOnlyList<InferenceTensor>>> model
    ) => new(models, time) { Model = model };

    /// <summary>Returns an instance whose calls are not live traffic, so monitoring and the payload log skip them.</summary>
    public ScoringCalls WithoutMonitoring() =>
        new(models, time)
        {
            IsUnmonitored = true,
            Explain = Explain,
            Model = Model,
            Slot = Slot,
        };

    /// <summary>Returns an instance whose calls also return the outputs of an explanation.</summary>
    public ScoringCalls WithExplanation(ExplanationRequest explain) =>
        new(models, time) { IsUnmonitored = IsUnmonitored, Explain = explain };

    /// <summary>Runs inference and returns the outputs.</summary>
    /// <exception cref="UnavailableException">All attempts failed.</exception>
    public Task<IReadOnlyList<InferenceTensor>> CallAsync(
        ModelVersionId model,
        IReadOnlyList<InferenceTensor> inputs,
        CancellationToken cancellationToken
    ) => CallAsync(model, inputs, isJoined: false, imputed: null, ids: null, cancellationToken);

    /// <summary>Scores rows of a table, whose features <see cref="RowInputs"/> has joined. If the model <paramref name="hasScored"/> earlier rows, it may reject all of these.</summary>
    /// <exception cref="UnavailableException">The version was unavailable in several attempts.</exception>
    public Task<PredictedBatch> ScoreAsync(
        ModelVersionId model,
        InputRows rows,
        bool hasScored,
        CancellationToken cancellationToken
    ) => ScoreAsync(model, rows, hasScored, ids: null, cancellationToken);

    /// <summary>Scores rows of a table under the first of the given prediction IDs.</summary>
    /// <exception cref="UnavailableException">The version was unavailable in several attempts.</exception>
    public async Task<PredictedBatch> ScoreAsync(
        ModelVersionId model,
        InputRows rows,
        bool hasScored,
        TableIds? ids,
        CancellationToken cancellationToken
    )
    {
        // The predictor takes the keys out again, and passes them to the payload log.
        if (Model is null && !IsUnmonitored && rows.Keys.Count > 0)
            rows = rows with { Tensors = [.. rows.Tensors, .. rows.Keys] };

        var predicted = await PredictedBatch.ScoreAsync(
            rows,
            inputs =>
                CallAsync(
                    model,
                    inputs,
                    isJoined: true,
                    ReferenceEquals(inputs, rows.Tensors) ? rows.GetImputedInTensors() : null,
                    ids,
                    cancellationToken
                ),
            inputs =>
                WithoutMonitoring()
                    .CallAsync(
                        model,
                        inputs,
                        isJoined: true,
                        imputed: null,
                        ids: null,
                        cancellationToken
                    ),
            hasScored
        );
        if (predicted.Refused.Count > 0 && Model is null && !IsUnmonitored)
        {
            var route = await models.RouteAsync(
                new InferenceCall(model.Name, $"{model.Version}"),
                cancellationToken
            );
            foreach (var rejection in Rejections.Of(predicted.Refused))
                models.RecordRejection(route, rejection);
        }
        return predicted with { PredictionId = ids?.Id };
    }

    /// <inheritdoc cref="IInferenceObserver.FlushAsync"/>
    internal Task FlushAsync(string model, CancellationToken cancellationToken) =>
        models.FlushAsync(model, cancellationToken);

    private async Task<IReadOnlyList<InferenceTensor>> CallAsync(
        ModelVersionId model,
        IReadOnlyList<InferenceTensor> inputs,
        bool isJoined,
        IReadOnlyList<CellNote>? imputed,
        TableIds? ids,
        CancellationToken cancellationToken
    )
    {
        if (Model is not null)
            return await Model(inputs);

        var predictor = Slot is { } slot && slot.Models.Contains(model) ? slot.Predictor : models;
        return await Retry.ExecuteAsync(PredictAsync, time, cancellationToken);

        async Task<IReadOnlyList<InferenceTensor>> PredictAsync()
        {
            var route = await predictor.RouteAsync(
                new InferenceCall(model.Name, $"{model.Version}", Caller: "job")
                {
                    IsJoined = isJoined,
                    Imputed = imputed,
                    IsUnmonitored = IsUnmonitored,
                    IsBatch = true,
                },
                cancellationToken
            );
            if (ids is not null)
                route = route with
                {
                    Call = route.Call with { Reference = ids.Reference, Grant = ids.Grant },
                    Prediction = ids.Id,
                    AwaitsStorage = ids.AwaitsStorage,
                };

            var response = await predictor.PredictAsync(
                route,
                new InferenceRequest
                {
                    Inputs = inputs,
                    Parameters = new InferenceParameters
                    {
                        Priority = ShardLanes.BulkPriority,
                        Explain = Explain,
                    },
                },
                cancellationToken
            );
            return response.Outputs;
        }
    }

    private static bool IsTransient(Exception? error) =>
        error is OverloadedException
        || (error is UnavailableException away && !(away.RetryAfter > LongestOutage));
}
