using Orleans;
using OrleansMl.Client.Grains;
using OrleansMl.Client.Models;
using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed.Learners;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed;

/// <inheritdoc cref="IClusterCalls"/>
internal class GrainCalls(IGrainFactory grains) : IClusterCalls
{
    // The name in a resource's history, unless the cluster knows the caller's key.
    private const string Caller = "application";

    // Never disposed: it holds no connection.
    public IInferenceClient Inference { get; } = InferenceClient.OverGrains(grains);

    public virtual void RequireStarted() { }

    public virtual ValueTask<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions options,
        CancellationToken token
    ) => new(Inference.InferAsync(model, request, options, token));

    public async Task<DatasetManifest> ImportAsync(
        string dataset,
        Stream rows,
        DatasetImportOptions options,
        CancellationToken token
    )
    {
        try
        {
            return await grains
                .GetGrain<IDatasetImportGrain>(dataset)
                .ImportStreamAsync(DatasetImportGrainExtensions.RowsFile, rows, options, token);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw GrainErrors.Describe(error);
        }
    }

    public Task<TrainingRunSnapshot> SubmitAsync(
        string run,
        string yaml,
        CancellationToken token
    ) => CallAsync(() => grains.GetGrain<ITrainingGrain>(run).SubmitAsync(yaml, token), token);

    public Task<TrainingRunSnapshot> WaitAsync(string run, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<ITrainingRunGrain>(run).WaitForEndAsync(token), token);

    public Task<TrainingRunSnapshot?> FindRunAsync(string run, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<ITrainingRunGrain>(run).GetAsync(token), token);

    public Task<TrainingRunSnapshot> ResumeAsync(string run, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<ITrainingRunGrain>(run).ResumeAsync(token), token);

    public Task<RunPromotion> PromoteAsync(
        string run,
        bool checkOnly,
        bool always,
        CancellationToken token
    ) =>
        CallAsync(
            () => grains.GetGrain<ITrainingGrain>(run).PromoteAsync(checkOnly, always, token),
            token
        );

    public Task<ServingPolicySnapshot> GetPolicyAsync(string model, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IModelServingGrain>(model).GetAsync(token), token);

    public Task SetPolicyAsync(
        string model,
        ServingPolicy policy,
        long expected,
        CancellationToken token
    )
    {
        var change = new ServingPolicyChange
        {
            CommandId = CommandId.New(TimeProvider.System),
            Policy = policy,
            Expected = expected,
        };
        return CallAsync(
            () => grains.GetGrain<IModelServingGrain>(model).SetAsync(change, token),
            token
        );
    }

    public Task<FeedbackResult> ReportAsync(
        string model,
        OutcomeReport outcome,
        CancellationToken token
    )
    {
        OutcomeReport[] outcomes = [ReportIds.Assign(outcome, TimeProvider.System)];
        return CallAsync(
            () => grains.GetGrain<IModelTrafficGrain>(model).FeedbackAsync(outcomes, token),
            token
        );
    }

    public Task<TopicSpec?> FindTopicAsync(string topic, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<ITopicSettingsGrain>(topic).GetAsync(token), token);

    public Task PutTopicAsync(string topic, TopicSpec spec, CancellationToken token) =>
        CallAsync(
            async () =>
            {
                await grains.GetGrain<ITopicSettingsGrain>(topic).PutAsync(spec, token);
                return spec;
            },
            token
        );

    public virtual Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        EventMessage[] messages,
        CancellationToken token
    ) => CallAsync(() => grains.GetGrain<ITopicGrain>(topic).PublishAsync(messages, token), token);

    public Task<SeriesForecast> ForecastAsync(
        string model,
        string? reference,
        ForecastRequest request,
        CancellationToken token
    ) =>
        CallAsync(
            () =>
                grains
                    .GetGrain<IForecastGrain>(model)
                    .ForecastAsync(reference ?? "", request, token),
            token
        );

    public virtual Task<RecommendationResponse> RecommendAsync(
        string model,
        string? reference,
        RecommendationRequest request,
        CancellationToken token
    ) =>
        CallAsync(
            () =>
                grains
                    .GetGrain<IRecommendationGrain>(model)
                    .RecommendAsync(reference ?? "", request, token),
            token
        );

    public Task<WorkSnapshot> SubmitTaskAsync(
        string kind,
        string task,
        string document,
        CancellationToken token
    ) =>
        CallAsync(
            () =>
                grains
                    .GetGrain<IWorkGrain>(task)
                    .SubmitAsync(
                        new()
                        {
                            Kind = kind,
                            Document = document,
                            Again = true,
                        },
                        token
                    ),
            token
        );

    public Task CancelTaskAsync(string task, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IWorkGrain>(task).CancelAsync(token), token);

    public Task<WorkSnapshot> ResumeTaskAsync(string task, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IWorkGrain>(task).ResumeAsync(token), token);

    public Task<WorkSnapshot> WaitForTaskAsync(string task, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IWorkGrain>(task).WaitForEndAsync(token), token);

    public Task<ErasureReceipt> SubmitErasureAsync(
        ErasureRequest request,
        CancellationToken token
    ) =>
        CallAsync(
            () => grains.GetGrain<IErasureGrain>(request.Id!).SubmitAsync(request, token),
            token
        );

    public Task<ErasureReceipt> GetErasureAsync(string id, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IErasureGrain>(id).GetAsync(token), token);

    public Task<PredictionExplanation> ExplainAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken token
    ) =>
        CallAsync(
            () => grains.GetGrain<IPredictionExplanationGrain>(model).ExplainAsync(query, token),
            token
        );

    public ILearnerCalls Learner(string topic, string name) =>
        new GrainLearnerCalls(grains.GetGrain<ILearnerGrain>(topic), name);

    public Task<FeatureViewSnapshot> GetViewAsync(string view, CancellationToken token) =>
        CallAsync(
            async () =>
                await grains.GetGrain<IFeatureViewGrain>(view).GetAsync(version: null, token)
                ?? throw new NotFoundException($"Feature view '{view}' was not found."),
            token
        );

    public async Task<Dictionary<string, string?>> ReadFeaturesAsync(
        string view,
        Dictionary<string, string> keys,
        CancellationToken token
    )
    {
        var request = new FeatureRequest { Features = new[] { view }, Rows = new[] { keys } };
        var read = await CallAsync(
            () => grains.GetGrain<IFeatureViewGrain>(view).ReadAsync(request, token),
            token
        );
        return read
            .Features.Zip(read.Rows[0])
            .ToDictionary(pair => pair.First.Name, pair => pair.Second);
    }

    public Task SaveViewAsync(string view, string document, CancellationToken token) =>
        CallAsync(
            () => grains.GetGrain<IFeatureViewGrain>(view).SaveAsync(document, Caller, token),
            token
        );

    public Task<ModelSnapshot?> FindModelAsync(string model, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IModelGrain>(model).GetAsync(token), token);

    public Task<ModelVersionSnapshot?> FindVersionAsync(
        string model,
        int version,
        CancellationToken token
    ) =>
        CallAsync(() => grains.GetGrain<IModelGrain>(model).GetVersionAsync(version, token), token);

    public Task MoveAliasAsync(
        string model,
        string alias,
        int? version,
        string reason,
        CancellationToken token
    )
    {
        var move = new AliasMove
        {
            CommandId = CommandId.New(TimeProvider.System),
            Alias = alias,
            Version = version,
            Reason = reason,
            By = Caller,
        };
        return CallAsync(
            () => grains.GetGrain<IModelGrain>(model).MoveAliasAsync(move, token),
            token
        );
    }

    public Task<RetrainingStatus> GetRetrainingAsync(string model, CancellationToken token) =>
        CallAsync(() => grains.GetGrain<IModelRetrainingGrain>(model).GetAsync(token), token);

    public Task<RetrainingReport> GetRetrainingReportAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken token
    ) =>
        CallAsync(
            () => grains.GetGrain<IModelRetrainingGrain>(model).GetReportAsync(since, until, token),
            token
        );

    public Task<RetrainingStatus> StartRetrainingAsync(
        string model,
        RetrainingPolicy policy,
        CancellationToken token
    ) =>
        CallAsync(
            () => grains.GetGrain<IModelRetrainingGrain>(model).StartAsync(policy, Caller, token),
            token
        );

    public Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        RuleRegistration rule,
        CancellationToken token
    ) =>
        CallAsync(
            () =>
                grains
                    .GetGrain<IModelRetrainingGrain>(model)
                    .RegisterRuleAsync(rule, Caller, token),
            token
        );

    public Task<RetrainingStatus> RetrainAsync(string model, CancellationToken token)
    {
        var request = new RetrainingRequest { CommandId = CommandId.New(TimeProvider.System) };
        return CallAsync(
            () => grains.GetGrain<IModelRetrainingGrain>(model).RunAsync(request, token),
            token
        );
    }

    public static async Task<T> CallAsync<T>(Func<Task<T>> call, CancellationToken token)
    {
        try
        {
            return await GrainRetries.ExecuteAsync(call, token);
        }
        catch (Exception error) when (error is not OperationCanceledException)
        {
            throw GrainErrors.Describe(error);
        }
    }
}
