using OrleansMl.Client.Serving;
using OrleansMl.Client.Typed.Learners;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Erasure;
using OrleansMl.Contracts.Features;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Serving.Recommendations;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Client.Typed;

/// <summary>The calls that the typed API needs. Every transport retries them, and fails with an <see cref="OrleansMlException"/>.</summary>
internal interface IClusterCalls
{
    IInferenceClient Inference { get; }

    /// <exception cref="InvalidOperationException">The calls go to this process's silo, which has not started.</exception>
    void RequireStarted() { }

    ValueTask<InferenceResponse> InferAsync(
        string model,
        InferenceRequest request,
        InferenceCallOptions options,
        CancellationToken token
    );

    /// <summary>Imports JSON Lines.</summary>
    Task<DatasetManifest> ImportAsync(
        string dataset,
        Stream rows,
        DatasetImportOptions options,
        CancellationToken token
    );

    Task<TrainingRunSnapshot> SubmitAsync(string run, string yaml, CancellationToken token);

    Task<TrainingRunSnapshot> WaitAsync(string run, CancellationToken token);

    /// <returns>Null if the run does not exist.</returns>
    Task<TrainingRunSnapshot?> FindRunAsync(string run, CancellationToken token);

    Task<TrainingRunSnapshot> ResumeAsync(string run, CancellationToken token);

    Task<RunPromotion> PromoteAsync(
        string run,
        bool checkOnly,
        bool always,
        CancellationToken token
    );

    Task<ServingPolicySnapshot> GetPolicyAsync(string model, CancellationToken token);

    Task SetPolicyAsync(string model, ServingPolicy policy, long expected, CancellationToken token);

    Task<FeedbackResult> ReportAsync(string model, OutcomeReport outcome, CancellationToken token);

    /// <returns>Null if the topic does not exist.</returns>
    Task<TopicSpec?> FindTopicAsync(string topic, CancellationToken token);

    Task PutTopicAsync(string topic, TopicSpec spec, CancellationToken token);

    Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        EventMessage[] messages,
        CancellationToken token
    );

    Task<SeriesForecast> ForecastAsync(
        string model,
        string? reference,
        ForecastRequest request,
        CancellationToken token
    );

    Task<RecommendationResponse> RecommendAsync(
        string model,
        string? reference,
        RecommendationRequest request,
        CancellationToken token
    );

    Task<WorkSnapshot> SubmitTaskAsync(
        string kind,
        string task,
        string document,
        CancellationToken token
    );

    Task CancelTaskAsync(string task, CancellationToken token);

    Task<WorkSnapshot> ResumeTaskAsync(string task, CancellationToken token);

    Task<WorkSnapshot> WaitForTaskAsync(string task, CancellationToken token);

    /// <param name="request">It has an ID, so that a repetition is the same erasure.</param>
    Task<ErasureReceipt> SubmitErasureAsync(ErasureRequest request, CancellationToken token);

    Task<ErasureReceipt> GetErasureAsync(string id, CancellationToken token);

    Task<PredictionExplanation> ExplainAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken token
    );

    ILearnerCalls Learner(string topic, string name);

    Task<FeatureViewSnapshot> GetViewAsync(string view, CancellationToken token);

    /// <summary>Returns one entity's features as strings, by name.</summary>
    Task<Dictionary<string, string?>> ReadFeaturesAsync(
        string view,
        Dictionary<string, string> keys,
        CancellationToken token
    );

    Task SaveViewAsync(string view, string document, CancellationToken token);

    /// <returns>Null if the model does not exist.</returns>
    Task<ModelSnapshot?> FindModelAsync(string model, CancellationToken token);

    /// <returns>Null if the version does not exist.</returns>
    Task<ModelVersionSnapshot?> FindVersionAsync(
        string model,
        int version,
        CancellationToken token
    );

    /// <param name="version">Null removes the alias.</param>
    Task MoveAliasAsync(
        string model,
        string alias,
        int? version,
        string reason,
        CancellationToken token
    );

    Task<RetrainingStatus> GetRetrainingAsync(string model, CancellationToken token);

    Task<RetrainingReport> GetRetrainingReportAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken token
    );

    Task<RetrainingStatus> StartRetrainingAsync(
        string model,
        RetrainingPolicy policy,
        CancellationToken token
    );

    Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        RuleRegistration rule,
        CancellationToken token
    );

    Task<RetrainingStatus> RetrainAsync(string model, CancellationToken token);
}
