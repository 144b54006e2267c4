using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Forecasts;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Serving;
using OrleansMl.Core.Serving.Forecasts;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Configuration;
using OrleansMl.Core.Training.Tasks.Forecasts;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;

namespace OrleansMl.Engines.Torch.Tests.Forecasts;

/// <summary>Trains a forecast of 'units' by 'item' and 'day', and serves it from its file as a silo does.</summary>
internal sealed class TrainedForecast : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly IInferenceSession _session;

    public TrainedForecast(
        MemoryDataset dataset,
        string settings,
        string trees = "num_iterations: 20",
        int revision = DefaultsRevisions.Current
    )
    {
        var config = $$"""
            model: sales
            dataset: memory
            input_features: all
            output_features: [{ name: units, type: forecast, time: day, series: [item], {{settings}} }]
            trees: { {{trees}} }
            """;
        using var observer = new RecordingObserver();
        var job = _bench.Job(dataset, config) with { DefaultsRevision = revision };
        Outcome = TrainingBench.Engine(dataset).Train(job, observer);
        TrainingBench.CheckExport(Outcome);
        _session = TrainingBench.Reference.Load(Outcome.OnnxPath, Outcome.Signature!);

        using var file = File.OpenRead(Outcome.OnnxPath);
        Plan = (ForecastPlan)PlanFile.Find(file)!.Heads[0].Task!;
        var reader = new SeriesReader(Plan);
        foreach (
            var batch in dataset.ReadShard("0", [], [.. reader.Columns, .. reader.Known.Columns])
        )
            reader.Add(reader.Known.Take(batch), import: 1);
        Table = reader.ToTable(Plan.Grid!);
    }

    public TrainingOutcome Outcome { get; }

    public ForecastPlan Plan { get; }

    public SeriesTable Table { get; }

    /// <param name="known">Each step's values of the column 'known'.</param>
    public IReadOnlyList<ForecastPoint> Next(int item, params string[] known) =>
        Next(RequestFor(item, known)).Points;

    public static ForecastRequest RequestFor(int item, params string[] known) =>
        new()
        {
            Series = new Dictionary<string, string> { ["item"] = $"{item}" },
            Known =
                known.Length == 0
                    ? null
                    :
                    [
                        .. known.Select(value => new Dictionary<string, string?>
                        {
                            ["known"] = value,
                        }),
                    ],
        };

    public SeriesForecast Next(ForecastRequest request)
    {
        var steps = new NextSteps(Plan, Outcome.Signature!, request);
        var rows = steps.ToRequest(steps.ReadHistory() ?? Table);
        var response = new InferenceResponse
        {
            Model = "sales",
            Version = 1,
            Outputs = _session.Run(rows.Inputs, []),
        };
        return steps.ToForecast(
            ForecastContext.Of(rows)!.AddNotes(response, Outcome.Signature!.Outputs[0].Name)
        );
    }

    public string? FindWarmUpError() =>
        ModelProbe.Find(_session, ModelFileMetadata.None, out var rejection) is null
            ? rejection!.Message
            : null;

    public void Dispose()
    {
        _session.Dispose();
        _bench.Dispose();
    }
}
