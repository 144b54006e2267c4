using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Services.Serving.Stages;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Forecasts;

internal sealed class ForecastRuntime(SeriesHistories histories) : ITaskRuntime
{
    public IServedHistory History => histories;

    public IRequestStage CreateStage(ModelSignature signature, ServingPolicy policy) =>
        new HistoryStage(signature, histories);

    public ValueTask<InferenceRequest> AdaptToShadowAsync(
        ModelVersionId shadow,
        ModelSignature signature,
        InferenceRequest request,
        CancellationToken cancellationToken
    ) => histories.ReplaceAsync(shadow, signature, request, cancellationToken);

    public IPredictionAnnotator CreateAnnotator(ModelSnapshot model) =>
        new ServedScales(histories, model);
}
