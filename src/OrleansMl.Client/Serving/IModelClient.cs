using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Explanations;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Contracts.Serving.Rankings;
using OrleansMl.Contracts.Serving.Recommendations;

namespace OrleansMl.Client.Serving;

/// <summary>The interface of <see cref="ModelClient"/>, for dependency injection and mocking. Later releases may add members to this interface.</summary>
public interface IModelClient
{
    /// <inheritdoc cref="ModelClient.Name"/>
    string Name { get; }

    /// <inheritdoc cref="ModelClient.Reference"/>
    string? Reference { get; }

    /// <inheritdoc cref="ModelClient.PredictAsync(IReadOnlyList{InferenceTensor}, IReadOnlyList{string}?, CancellationToken)"/>
    Task<InferenceResponse> PredictAsync(
        IReadOnlyList<InferenceTensor> inputs,
        IReadOnlyList<string>? outputs = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.PredictAsync(ImageBatch, CancellationToken)"/>
    Task<ClassificationResponse> PredictAsync(
        ImageBatch images,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.PredictAsync(IReadOnlyList{IReadOnlyDictionary{string, object?}}, CancellationToken)"/>
    Task<PredictionResponse> PredictAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.ExplainAsync"/>
    Task<PredictionResponse> ExplainAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        ExplanationRequest explain,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.ComputeShapValuesAsync"/>
    Task<ShapResponse> ComputeShapValuesAsync(
        IReadOnlyList<IReadOnlyDictionary<string, object?>> instances,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> background,
        ShapOptions? options = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.ForecastAsync"/>
    Task<SeriesForecast> ForecastAsync(
        ForecastRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.RecommendAsync"/>
    Task<RecommendationResponse> RecommendAsync(
        RecommendationRequest request,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.RankAsync"/>
    Task<RankResponse> RankAsync(
        IReadOnlyDictionary<string, object?> context,
        IReadOnlyList<IReadOnlyDictionary<string, object?>> candidates,
        int? top = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.WithTarget"/>
    IModelClient WithTarget(string column);

    /// <inheritdoc cref="ModelClient.WithUnmonitoredTables"/>
    IModelClient WithUnmonitoredTables();

    /// <inheritdoc cref="ModelClient.WithExplainedTables"/>
    IModelClient WithExplainedTables(ExplanationRequest explain);

    /// <inheritdoc cref="ModelClient.PredictFileAsync"/>
    Task<FileAnswers> PredictFileAsync(
        Func<Stream> open,
        string name,
        TableOptions? options = null,
        bool asLines = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.PredictPathAsync"/>
    Task<FileAnswers> PredictPathAsync(
        string path,
        TableOptions? options = null,
        bool asLines = false,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.PredictDatasetAsync"/>
    Task<FileAnswers> PredictDatasetAsync(
        string dataset,
        int? version = null,
        string? split = null,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.PredictAsync(IReadOnlyDictionary{string, object?}, CancellationToken)"/>
    Task<Prediction> PredictAsync(
        IReadOnlyDictionary<string, object?> instance,
        CancellationToken cancellationToken = default
    );

    /// <inheritdoc cref="ModelClient.GetSignatureAsync(CancellationToken)"/>
    Task<ModelSignature> GetSignatureAsync(CancellationToken cancellationToken = default);
}
