using System.Globalization;
using System.Text.Json;
using OrleansMl.Client.Grains;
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

/// <inheritdoc cref="IClusterCalls"/>
internal sealed class HttpCalls(IOrleansMlClient client) : IClusterCalls
{
    public IInferenceClient Inference => client.Inference;

    public ValueTask<InferenceResponse> InferAsync(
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
        var folder = Directory.CreateTempSubdirectory("oml-rows-");
        try
        {
            var path = Path.Combine(folder.FullName, DatasetImportGrainExtensions.RowsFile);
            await using (var file = File.Create(path))
                await rows.CopyToAsync(file, token);
            return await client.Datasets.ImportAsync(
                dataset,
                [path],
                options,
                cancellationToken: token
            );
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    public Task<TrainingRunSnapshot> SubmitAsync(
        string run,
        string yaml,
        CancellationToken token
    ) => client.Runs.SubmitAsync(yaml, TrainingRunId.Parse(run, null), token);

    public Task<TrainingRunSnapshot> WaitAsync(string run, CancellationToken token) =>
        client.Runs.WaitAsync(TrainingRunId.Parse(run, null), token);

    public Task<TrainingRunSnapshot?> FindRunAsync(string run, CancellationToken token) =>
        FindAsync(client.Runs.GetAsync(TrainingRunId.Parse(run, null), token));

    public Task<TrainingRunSnapshot> ResumeAsync(string run, CancellationToken token) =>
        client.Runs.ResumeAsync(TrainingRunId.Parse(run, null), token);

    public Task<RunPromotion> PromoteAsync(
        string run,
        bool checkOnly,
        bool always,
        CancellationToken token
    ) => client.Runs.PromoteAsync(TrainingRunId.Parse(run, null), checkOnly, always, token);

    public Task<ServingPolicySnapshot> GetPolicyAsync(string model, CancellationToken token) =>
        client.Models.GetServingAsync(model, token);

    public Task SetPolicyAsync(
        string model,
        ServingPolicy policy,
        long expected,
        CancellationToken token
    ) => client.Models.SetServingAsync(model, policy, expected, force: false, token);

    public Task<FeedbackResult> ReportAsync(
        string model,
        OutcomeReport outcome,
        CancellationToken token
    ) => client.Models.SendFeedbackAsync(model, [outcome], token);

    public async Task<TopicSpec?> FindTopicAsync(string topic, CancellationToken token) =>
        (await FindAsync(client.Topics.GetAsync(topic, token)))?.Spec;

    public Task PutTopicAsync(string topic, TopicSpec spec, CancellationToken token) =>
        client.Topics.PutAsync(topic, spec, token);

    public Task<IReadOnlyList<EventReceipt>> PublishAsync(
        string topic,
        EventMessage[] messages,
        CancellationToken token
    ) =>
        client.Topics.PublishAsync(
            topic,
            [
                .. messages.Select(message => new EventRequest
                {
                    Id = message.Id,
                    Key = message.Key,
                    Data = JsonElement.Parse(message.Data.Span),
                }),
            ],
            token
        );

    public Task<SeriesForecast> ForecastAsync(
        string model,
        string? reference,
        ForecastRequest request,
        CancellationToken token
    ) => client.Model(model, reference).ForecastAsync(request, token);

    public Task<RecommendationResponse> RecommendAsync(
        string model,
        string? reference,
        RecommendationRequest request,
        CancellationToken token
    ) => client.Model(model, reference).RecommendAsync(request, token);

    public Task<WorkSnapshot> SubmitTaskAsync(
        string kind,
        string task,
        string document,
        CancellationToken token
    ) => client.Work.SubmitAsync(kind, document, task, again: true, cancellationToken: token);

    public Task CancelTaskAsync(string task, CancellationToken token) =>
        client.Work.CancelAsync(task, token);

    public Task<WorkSnapshot> ResumeTaskAsync(string task, CancellationToken token) =>
        client.Work.ResumeAsync(task, token);

    public Task<WorkSnapshot> WaitForTaskAsync(string task, CancellationToken token) =>
        client.Work.WatchAsync(task, token).LastAsync(token).AsTask();

    public Task<ErasureReceipt> SubmitErasureAsync(
        ErasureRequest request,
        CancellationToken token
    ) => client.Erasures.SubmitAsync(request, token);

    public Task<ErasureReceipt> GetErasureAsync(string id, CancellationToken token) =>
        client.Erasures.GetAsync(id, token);

    public Task<PredictionExplanation> ExplainAsync(
        string model,
        StoredPredictionQuery query,
        CancellationToken token
    ) => client.Models.ExplainPredictionAsync(model, query, token);

    public ILearnerCalls Learner(string topic, string name) =>
        new HttpLearnerCalls(client.Topics.Learner(topic, name));

    public Task<FeatureViewSnapshot> GetViewAsync(string view, CancellationToken token) =>
        client.Features.GetAsync(view, cancellationToken: token);

    public async Task<Dictionary<string, string?>> ReadFeaturesAsync(
        string view,
        Dictionary<string, string> keys,
        CancellationToken token
    )
    {
        var read = await client.Features.ReadAsync(
            [view],
            [keys.ToDictionary(key => key.Key, object? (key) => key.Value)],
            cancellationToken: token
        );
        return read.Rows[0]
            .ToDictionary(
                feature => feature.Key,
                feature =>
                    feature.Value.ValueKind switch
                    {
                        JsonValueKind.Null => null,
                        JsonValueKind.String => feature.Value.GetString(),
                        _ => feature.Value.GetRawText(),
                    }
            );
    }

    public Task SaveViewAsync(string view, string document, CancellationToken token) =>
        client.Features.SaveAsync(view, document, token);

    public Task<ModelSnapshot?> FindModelAsync(string model, CancellationToken token) =>
        FindAsync(client.Models.GetAsync(model, token));

    public Task<ModelVersionSnapshot?> FindVersionAsync(
        string model,
        int version,
        CancellationToken token
    ) =>
        FindAsync(
            client.Models.GetVersionAsync(
                model,
                version.ToString(CultureInfo.InvariantCulture),
                token
            )
        );

    public Task MoveAliasAsync(
        string model,
        string alias,
        int? version,
        string reason,
        CancellationToken token
    ) =>
        version is { } target
            ? client.Models.MoveAliasAsync(
                model,
                alias,
                target,
                reason: reason,
                cancellationToken: token
            )
            : client.Models.RemoveAliasAsync(
                model,
                alias,
                reason: reason,
                cancellationToken: token
            );

    public Task<RetrainingStatus> GetRetrainingAsync(string model, CancellationToken token) =>
        client.Models.GetRetrainingAsync(model, token);

    public Task<RetrainingReport> GetRetrainingReportAsync(
        string model,
        DateTimeOffset since,
        DateTimeOffset? until,
        CancellationToken token
    ) => client.Models.GetRetrainingReportAsync(model, since, until, token);

    public Task<RetrainingStatus> StartRetrainingAsync(
        string model,
        RetrainingPolicy policy,
        CancellationToken token
    ) => client.Models.StartRetrainingAsync(model, policy, token);

    public Task<ModelVersionSnapshot> RegisterRuleAsync(
        string model,
        RuleRegistration rule,
        CancellationToken token
    ) => client.Models.RegisterRuleAsync(model, rule, token);

    public Task<RetrainingStatus> RetrainAsync(string model, CancellationToken token) =>
        client.Models.RetrainAsync(model, accept: false, token);

    private static async Task<T?> FindAsync<T>(Task<T> call)
        where T : class
    {
        try
        {
            return await call;
        }
        catch (OrleansMlException error) when (error.Code == OrleansMlErrorCodes.NotFound)
        {
            return null;
        }
    }
}
