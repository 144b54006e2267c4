using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Jobs;
using OrleansMl.Core.Comparisons.Forecasts;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Serving.Prediction;
using OrleansMl.Core.Tensors;
using OrleansMl.Core.Training.Evaluators;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Services.Scoring;

namespace OrleansMl.Services.Comparisons.Forecasts;

/// <summary>Gets one version's forecasts from chosen origins. Not thread-safe.</summary>
/// <param name="inputs">Reads the covariates.</param>
internal sealed class VersionForecasts(
    ForecastSide side,
    WindowSelection selection,
    RowInputs inputs,
    ScoringCalls calls,
    IInferenceEngine engine
) : IDisposable
{
    private const int BatchRows = 1_024;

    private IInferenceSession? _backtest;

    /// <summary>Why the first row without a forecast was rejected.</summary>
    public string? Rejection { get; private set; }

    /// <summary>The covariates in which missing values were imputed.</summary>
    public IReadOnlyList<ImputedColumn> Imputed { get; private set; } = [];

    /// <summary>Returns each row's forecast; null if the version rejects its covariates.</summary>
    /// <param name="columns">The dataset's cells for the rows.</param>
    /// <param name="report">Receives the size of each finished batch.</param>
    public async Task<PredictedValue?[]> PredictAsync(
        IReadOnlyList<ForecastRow> rows,
        IReadOnlyDictionary<string, ColumnBatch> columns,
        Func<long, Task> report,
        CancellationToken cancellationToken
    )
    {
        var forecasts = new PredictedValue?[rows.Count];
        var evaluator = TaskEvaluator.Of(side.Version.Signature);
        var cells = await inputs.JoinAsync(
            [.. inputs.Columns.Select(column => columns[column.Name])],
            rows.Count,
            cancellationToken
        );
        var sources = await DedicatedThread.RunAsync(
            () => Enumerable.Range(0, rows.Count).ToLookup(i => selection.SourceOf(side, rows[i])),
            cancellationToken
        );
        foreach (var i in sources[ForecastSource.Stored])
            forecasts[i] = new() { Number = side.FindStored(rows[i]) };

        foreach (var source in sources.Where(source => source.Key is not ForecastSource.Stored))
        {
            var isBacktest = source.Key is ForecastSource.Backtest;
            foreach (var positions in source.Chunk(BatchRows))
            {
                var batch = await DedicatedThread.RunAsync(
                    () => AddHistory(cells.Read(positions), rows, isBacktest),
                    cancellationToken
                );
                var predicted = await PredictedBatch.ScoreAsync(batch, RunAsync, probe: RunAsync);

                Imputed = Imputations.Add(Imputed, predicted.Imputed);
                Rejection ??= predicted.Refused is [var first, ..] ? first.Text : null;
                var values = predicted.Rows.Length == 0 ? [] : evaluator.Decode(predicted.Outputs);
                foreach (var (position, value) in predicted.Rows.Zip(values))
                    forecasts[position] =
                        source.Key is ForecastSource.Served
                            ? WithoutFittedInterval(value, rows[position])
                            : value;
                await report(positions.Length);
            }

            Task<IReadOnlyList<InferenceTensor>> RunAsync(IReadOnlyList<InferenceTensor> tensors) =>
                isBacktest
                    ? DedicatedThread.RunAsync(() => RunBacktest(tensors), cancellationToken)
                    : calls.CallAsync(side.Version.Id, tensors, cancellationToken);
        }
        return forecasts;
    }

    public void Dispose() => _backtest?.Dispose();

    /// <summary>A model without trees forecasts fitted values out of sample, but its interval was calibrated on them.</summary>
    private PredictedValue WithoutFittedInterval(PredictedValue value, ForecastRow row) =>
        row.Index <= side.FitOf(row.Key)?.End ? value with { Lower = null, Upper = null } : value;

    private InputRows AddHistory(InputRows batch, IReadOnlyList<ForecastRow> all, bool isBacktest)
    {
        var rows = Array.ConvertAll(batch.Rows, position => all[position]);
        var history = new HistoryFeatures(side.Plan, side.Table).ToTensor(
            Array.ConvertAll(rows, side.ToOwn),
            isBacktest ? Array.ConvertAll(rows, side.FoldOf) : null
        );
        return batch with { Tensors = [.. batch.Tensors, history] };
    }

    private IReadOnlyList<InferenceTensor> RunBacktest(IReadOnlyList<InferenceTensor> tensors)
    {
        _backtest ??= LoadBacktest();
        return _backtest.Run(
            TensorValidation.Check(
                side.Version.Id,
                side.Version.Signature,
                new InferenceRequest { Inputs = tensors }
            ),
            []
        );
    }

    private IInferenceSession LoadBacktest()
    {
        var folder = Directory.CreateTempSubdirectory("oml-backtest-");
        try
        {
            var path = Path.Combine(folder.FullName, "model.onnx");
            File.WriteAllBytes(path, side.BacktestModel.Span);
            return engine.Load(path, side.Version.Signature);
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
