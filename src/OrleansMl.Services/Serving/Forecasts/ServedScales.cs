using OrleansMl.Contracts.Models;
using OrleansMl.Core.Models;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Serving.Tasks;

namespace OrleansMl.Services.Serving.Forecasts;

/// <summary>Adds the step, window and scale to a batch of one model's served forecasts, and reads each history once. Not thread-safe.</summary>
internal sealed class ServedScales(SeriesHistories histories, ModelSnapshot model)
    : IPredictionAnnotator
{
    private readonly Dictionary<ModelVersionId, SeriesTable?> _tables = [];

    Task<IReadOnlyList<PredictedValue>> IPredictionAnnotator.AddToAsync(
        IReadOnlyList<PredictedValue> values,
        PredictionContext context,
        ModelVersionId version,
        CancellationToken cancellationToken
    ) => AddToAsync(values, (ForecastContext)context, version, cancellationToken);

    private async Task<IReadOnlyList<PredictedValue>> AddToAsync(
        IReadOnlyList<PredictedValue> values,
        ForecastContext context,
        ModelVersionId version,
        CancellationToken cancellationToken
    )
    {
        if (context.SentHistory is { } sent)
            return context.AddTo(values, sent);

        if (!_tables.TryGetValue(version, out var table))
        {
            // Versions may differ in their datasets and gaps, so the history of the one that serves by default scales them all.
            var reference = new ModelVersionId(
                version.Name,
                VersionReferences.NumberOf(model, reference: "")
            );
            table = await histories.FindTableAsync(reference, context.Plan, cancellationToken)
                ?? await histories.FindTableAsync(version, context.Plan, cancellationToken);
            _tables[version] = table;
        }
        return context.AddTo(values, table);
    }
}
