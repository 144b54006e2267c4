using OrleansMl.Contracts.Models;
using OrleansMl.Core.Training.Configuration.Features;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Metrics;
using OrleansMl.Core.Training.Tasks.Anomalies;
using OrleansMl.Core.Training.Tasks.Classification;
using OrleansMl.Core.Training.Tasks.Embeddings;
using OrleansMl.Core.Training.Tasks.Entities;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Core.Training.Tasks.LanguageModels;
using OrleansMl.Core.Training.Tasks.OwnLosses;
using OrleansMl.Core.Training.Tasks.Rankings;
using OrleansMl.Core.Training.Tasks.Recommendations;
using OrleansMl.Core.Training.Tasks.Regression;
using OrleansMl.Core.Training.Tasks.Rerankers;
using OrleansMl.Core.Training.Tasks.Segmentation;

namespace OrleansMl.Core.Training.Tasks;

/// <summary>Lists the tasks, and finds that of a version.</summary>
public static class TaskRegistry
{
    public static TaskDescriptor Classification { get; } = new ClassificationTask();

    public static TaskDescriptor Regression { get; } = new RegressionTask();

    /// <summary>Every named task, once.</summary>
    public static IReadOnlyList<TaskDescriptor> All { get; } =
    [
        new OwnLossTask(),
        new LanguageModelTask(),
        new TokenClassificationTask(),
        new SegmentationTask(),
        new RerankingTask(),
        new TextEmbeddingTask(),
        new RankingTask(),
        new ForecastTask(),
        new AnomalyTask(),
        new RecommendationTask(),
    ];

    /// <summary>The metrics that only named tasks have.</summary>
    public static IReadOnlyList<MetricInfo> OwnMetrics { get; } =
    [.. All.SelectMany(task => task.Metrics).Except(CommonMetrics.All)];

    /// <summary>The most informative metric of each task, unless other models have it too.</summary>
    public static IReadOnlyList<string> Headlines { get; } =
    [
        .. All.SelectMany(task => task.Metrics.Take(1))
            .Intersect(OwnMetrics)
            .Select(metric => metric.Name),
    ];

    /// <summary>Returns the task of an output type; null for classification, regression and representations.</summary>
    public static TaskDescriptor? Find(FeatureType type) =>
        All.FirstOrDefault(task => task.Type == type);

    /// <summary>Returns a version's task. It follows from the signature, so imported versions have one too.</summary>
    public static TaskDescriptor Of(ModelSignature signature) =>
        All.FirstOrDefault(task =>
            signature.Objective is { } key ? task.Key == key : task.Recognizes(signature)
        ) ?? (PredictedValues.HasClasses(signature) ? Classification : Regression);

    /// <summary>Returns the task of an output type that must have one.</summary>
    public static TaskDescriptor Get(FeatureType type) =>
        Find(type)
        ?? throw new ArgumentOutOfRangeException(
            nameof(type),
            type,
            "No task is registered for this type."
        );
}
