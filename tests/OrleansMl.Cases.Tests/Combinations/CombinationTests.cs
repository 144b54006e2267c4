using System.Collections.Concurrent;
using System.Globalization;
using OrleansMl.Contracts.Erasure;

namespace OrleansMl.Cases.Tests.Combinations;

/// <summary>
/// Every kind of model meets every consumer of rows. A cell gives the same predictions and metrics for the same rows as JSON rows do,
/// or is rejected at submission. To add a kind or a consumer, add a line to its list. The test has a silo of its own, because it
/// registers encoders and runs an erasure.
/// </summary>
public sealed class CombinationTests(CasesSilo silo) : IClassFixture<CasesSilo>
{
    private const double Tolerance = 1e-3;
    private const string Numbers =
        "input_features: [{ name: km, type: number }, { name: weight, column: вес, type: number }]";
    private const string Trees = "model_type: trees, trees: { num_iterations: 10 }";
    private const string Network = "combiner: { hidden: [8] }, trainer: { epochs: 5 }";

    private static readonly Target Fare = new("fare", "fare", IsBinary: false);
    private static readonly Target Late = new("late", "late", IsBinary: true);
    private static readonly Target Rushed = new("rushed", "rushed", IsBinary: true);

    private static readonly ModelKind[] Kinds =
    [
        new("linear", ["km", "вес"], [Fare], $"{Numbers}, combiner: {{ hidden: [] }}"),
        new(
            "network",
            ["длина", "вес"],
            [Fare],
            $"input_features: {{ except: [at, city, km, note, sticker, photo, email, late, wet, rushed] }}, {Network}"
        ),
        new("trees", ["km", "вес"], [Late], $"{Numbers}, {Trees}"),
        new(
            "kernel",
            ["km", "вес"],
            [Late],
            $"{Numbers}, combiner: {{ type: kernel, centers: 100 }}"
        ),
        new(
            "ensemble",
            ["km", "вес"],
            [Late],
            $"{Numbers}, model_type: ensemble, members: [{{ {Trees} }}, {{ {Network} }}]"
        ),
        new(
            "features",
            ["at", "city"],
            [new("wet", "wet", IsBinary: true)],
            $"time: at, features: [mix-weather, mix-cities, mix-recent], input_features: [{{ name: rain, type: number }}, {{ name: coast, type: category }}, {{ name: recent_fare, type: number }}], {Network}"
        ),
        new(
            "text-and-date",
            ["at", "note"],
            [Rushed],
            $"input_features: [{{ name: note, type: text }}, {{ name: at, type: date }}], {Network}"
        ),
        new(
            "photos",
            ["photo"],
            [Rushed],
            "input_features: [{ name: photo, type: image, encoder: { type: pretrained, model: mix-vision } }]"
        ),
        new(
            "encoded-text",
            ["sticker", "km"],
            [Rushed],
            "input_features: [{ name: sticker, type: text, encoder: { type: pretrained, model: mix-language } }, { name: km, type: number }]"
        ),
        new("several-outputs", ["km", "вес"], [Fare, Late], $"{Numbers}, {Network}"),
        new(
            "quantiles",
            ["km", "вес"],
            [Quantile("low", "0.1"), Quantile("high", "0.9")],
            $"{Numbers}, {Trees}"
        ),
        new("imported", ["km"], [Fare], "input_features: [{ name: km, type: number }]")
        {
            IsImported = true,
        },
        new(
            "converted-classifier",
            ["km", "вес"],
            [Late with { ConvertedTensor = "output_probability" }],
            Numbers
        )
        {
            IsImported = true,
            Converted = "late.onnx",
        },
        new(
            "converted-batch-of-one",
            ["km", "вес"],
            [Fare with { ConvertedTensor = "variable" }],
            Numbers
        )
        {
            IsImported = true,
            Converted = "fare-batch-of-one.onnx",
        },
    ];

    // A consumer that needs a run takes the model's training configuration or results, which an imported file does not have.
    private static readonly (
        string Name,
        Func<CombinationSession, ModelKind, Task<Outcome>> Run,
        bool NeedsRun
    )[] Consumers =
    [
        ("training", TrainingConsumers.TrainingAsync, true),
        ("JSON rows", ScoringConsumers.JsonRowsAsync, false),
        ("predict --file", ScoringConsumers.PredictFileAsync, false),
        ("explanations", ScoringConsumers.ExplainAsync, false),
        ("predict --file --explain", ScoringConsumers.ExplainFileAsync, false),
        ("batch scoring", ScoringConsumers.BatchAsync, false),
        ("evaluate FILE", ScoringConsumers.EvaluateFileAsync, false),
        ("evaluate --dataset", ScoringConsumers.EvaluateDatasetAsync, false),
        ("synced rows", ScoringConsumers.EvaluateSyncedAsync, false),
        ("evaluate --check", ScoringConsumers.EvaluateCheckAsync, true),
        ("evaluate task", ScoringConsumers.EvaluateTaskAsync, false),
        ("promote task", ScoringConsumers.PromoteTaskAsync, false),
        ("report", ScoringConsumers.ReportAsync, false),
        ("monitoring", ScoringConsumers.MonitorAsync, false),
        ("copy, trash and restore", LifecycleConsumers.RestoredCopyAsync, false),
        ("subscription after a promotion", LifecycleConsumers.SubscriptionAsync, false),
        ("bundle", LifecycleConsumers.BundleAsync, false),
        ("cross-validation", TrainingConsumers.CrossValidationAsync, true),
        ("search", TrainingConsumers.SearchAsync, true),
        ("rows: new", TrainingConsumers.NewRowsAsync, false),
        ("default update", TrainingConsumers.UpdateAsync, false),
        ("flow from-run", TrainingConsumers.FlowAsync, true),
    ];

    // docs/reference/model-inputs.md lists the unsupported cells. The photos exceed one request's explanations, and SQL has none.
    private static readonly Dictionary<string, string> Rejected = new()
    {
        ["ensemble × rows: new"] = "an ensemble can only be updated",
        ["kernel × rows: new"] = "kernel model",
        ["photos × explanations"] = "Use fewer rows",
        ["photos × synced rows"] = "has no matching column",
        ["imported × explanations"] = "watch.reference",
        ["imported × predict --file --explain"] = "watch.reference",
        ["converted-classifier × rows: new"] = "because the operator",
        ["converted-batch-of-one × rows: new"] = "because the operator",
        ["converted-classifier × default update"] = "because the operator",
        ["converted-batch-of-one × default update"] = "because the operator",
    };

    private readonly CombinationSession _session = new(silo);
    private readonly ConcurrentDictionary<string, string> _rejected = [];
    private readonly ConcurrentQueue<string> _failures = [];

    [Fact]
    public async Task Every_consumer_agrees_on_every_kind_of_model_or_rejects_it()
    {
        await _session.Tables.CreateAsync(_session);
        await SyncedTable.CreateAsync(_session);

        // A few kinds at a time, so that waiting for one does not idle the silo.
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = 3,
            CancellationToken = CombinationSession.Token,
        };
        await Parallel.ForEachAsync(Kinds, options, async (kind, _) => await RunCellsAsync(kind));

        var receipt = await LifecycleConsumers.EraseAsync(_session);
        await Parallel.ForEachAsync(Kinds, options, async (kind, _) =>
            await RunErasureCellsAsync(kind, receipt)
        );

        Assert.True(_failures.IsEmpty, string.Join("\n\n", _failures));
        Assert.True(
            Rejected.Keys.Order().SequenceEqual(_rejected.Keys.Order()),
            $"Rejected cells:\n{string.Join('\n', _rejected)}"
        );
        Assert.All(Rejected, cell => Assert.Contains(cell.Value, _rejected[cell.Key]));
    }

    private static Target Quantile(string name, string quantile) =>
        new(name, "fare", IsBinary: false, $"{{ type: quantile, quantile: {quantile} }}");

    private static void AssertClose(
        string what,
        IEnumerable<double> expected,
        IEnumerable<double>? actual
    )
    {
        if (actual is null)
            return;

        var (left, right) = (expected.ToList(), actual.ToList());
        Assert.True(
            left.Count == right.Count
                && left.Zip(right)
                    .All(pair =>
                        Math.Abs(pair.First - pair.Second)
                        <= Tolerance * Math.Max(0.1, Math.Abs(pair.First))
                    ),
            $"{what}: expected {string.Join(' ', left)}, got {string.Join(' ', right)}"
        );
    }

    private static double TruthOf(Target target, Dictionary<string, string> row) =>
        row[target.Column] switch
        {
            "true" => 1,
            "false" => 0,
            var number => double.Parse(number, CultureInfo.InvariantCulture),
        };

    private async Task RunCellsAsync(ModelKind kind)
    {
        await _session.CreateAsync(kind);

        IReadOnlyList<double>? crossValidated = null;
        foreach (
            var consumer in Consumers.Where(consumer => !(consumer.NeedsRun && kind.IsImported))
        )
        {
            await RunCellAsync(kind, consumer.Name, async () =>
            {
                var outcome = await consumer.Run(_session, kind);
                crossValidated ??= outcome.CrossValidated;
                AssertClose(
                    "cross-validated metrics",
                    crossValidated ?? [],
                    outcome.CrossValidated
                );
                return outcome;
            });
        }
    }

    private async Task RunErasureCellsAsync(ModelKind kind, ErasureReceipt receipt)
    {
        await RunCellAsync(kind, "evaluate after an erasure", () =>
            ScoringConsumers.EvaluateDatasetAsync(_session, kind)
        );
        if (!kind.IsImported)
            await RunCellAsync(kind, "erasure --retrain", () =>
                LifecycleConsumers.ReplacementAsync(_session, kind, receipt)
            );
    }

    private async Task RunCellAsync(ModelKind kind, string consumer, Func<Task<Outcome>> run)
    {
        var cell = $"{kind.Name} × {consumer}";
        try
        {
            await CompareAsync(kind, await run());
        }
        catch (RejectedException rejection)
        {
            _rejected[cell] = rejection.Message;
        }
        // One run reports all wrong cells.
        catch (Exception error) when (error is not OperationCanceledException)
        {
            _failures.Enqueue($"{cell}: {error.Message}");
        }
    }

    private async Task CompareAsync(ModelKind kind, Outcome outcome)
    {
        var rows = _session.Tables.Test;
        var expected = (
            await ScoringConsumers.PredictRowsAsync(_session, kind, outcome.Version)
        ).Predictions!;
        // A model that predicts a constant would agree with everything.
        Assert.All(expected, predictions =>
            Assert.True(predictions.Distinct().Count() > 1, "The predictions do not vary.")
        );

        AssertClose(
            "predictions",
            expected.SelectMany(values => values),
            outcome.Predictions?.SelectMany(values => values)
        );
        // Of several probabilities, monitoring follows the largest.
        AssertClose(
            "mean predictions",
            kind.Targets.Zip(expected, (target, values) =>
                values.Average(p => target.HasTwoProbabilities ? Math.Max(p, 1 - p) : p)
            ),
            outcome.Means
        );
        AssertClose(
            "metrics",
            kind.Targets.Zip(expected, (target, values) =>
                target.Score(values, rows.Select(row => TruthOf(target, row)))
            ),
            outcome.Metrics
        );

        if (outcome.Features is null)
            return;
        (long?, long?) counts = kind.HasFeatures
            ? (rows.Count, _session.Tables.CountWithoutFeatures(rows))
            : (null, null);
        Assert.Equal(
            counts,
            (outcome.Features()?.PointInTimeRows, outcome.Features()?.MissingRows)
        );
    }
}
