using System.Globalization;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Retraining;
using OrleansMl.Contracts.Serving.Traffic;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Operations;

/// <summary>
/// A model in continuous training during an upgrade. Each step leaves predictions open, whose outcomes another release receives. The
/// classifier hears only of its positives, and gives the others a default outcome.
/// </summary>
internal sealed class LearningModel(
    ClusterFixture cluster,
    ITestOutputHelper output,
    bool isClassifier
)
{
    private const int FirstRows = 600;
    private const int RowsPerStep = 200;
    private static readonly TimeSpan Wait = TimeSpan.FromSeconds(15);

    // Late positives replace a default, and many of them would roll back the version that has learned it.
    private readonly int _lateRows = isClassifier ? 10 : RowsPerStep / 2;
    private readonly string _name = isClassifier ? "returns" : "deliveries";
    private readonly Random _random = new(1);
    private Order[] _open = [];
    private int _orders;
    private double _labelSum;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private OrleansMlClient Client => cluster.Client;

    public async Task BeginOnOldSilosAsync()
    {
        await TrainAsync();
        await Client.Models.StartRetrainingAsync(
            _name,
            new RetrainingPolicy
            {
                Key = "order",
                Durable = true,
                MinOutcomes = RowsPerStep / 2,
                WaitSeconds = isClassifier ? (int)Wait.TotalSeconds : null,
                DefaultOutcome = isClassifier ? "false" : null,
            },
            Token
        );

        await StepAsync();
        await Task.Delay(Wait, TimeProvider.System, Token);
        Assert.True((await StepAsync()).Champion > 1, "The previous release has learned nothing.");
    }

    /// <summary>Reports the open outcomes, predicts new orders, reports the earlier ones at once, and runs a cycle.</summary>
    public async Task<RetrainingStatus> StepAsync()
    {
        await ReportAsync(_open);
        var orders = Draw(RowsPerStep);
        await PredictAsync(orders);
        await ReportAsync(orders[..^_lateRows]);
        _open = orders[^_lateRows..];
        return await CycleAsync();
    }

    /// <summary>Checks that every prediction has become one row with its true label, and that the champion still moves and is right.</summary>
    public async Task AssertLearnsAfterFinishAsync()
    {
        var before = await Client.Models.GetRetrainingAsync(_name, Token);
        await StepAsync();
        await ReportAsync(_open);
        await Task.Delay(Wait, TimeProvider.System, Token);
        var status = await CycleAsync();

        Assert.Equal(
            (_orders - FirstRows, 0, 0, 0),
            (status.Rows, status.HeldRows, status.UnknownOutcomes, status.WaitingOutcomes)
        );
        Assert.True(status.Champion > before.Champion, status.Summary);

        var rows = await Client.Datasets.GetVersionAsync(status.Dataset, null, Token);
        var labels = rows
            .Statistics.SelectMany(split => split.Columns)
            .Where(column => column.Column == "label");
        Assert.Equal(_orders, rows.Rows);
        var sum = labels.Sum(column =>
            column.Count * column.Mean
            ?? column.Values.Where(value => value.Value == "true").Sum(value => value.Count)
        );
        Assert.Equal(_labelSum, sum, tolerance: 0.5);

        var orders = Draw(RowsPerStep);
        var errors = (await PredictAsync(orders)).Zip(orders, (value, order) =>
            Math.Abs(value - order.Label)
        );
        Assert.InRange(errors.Average(), 0, isClassifier ? 0.15 : 1);
    }

    private Order[] Draw(int count)
    {
        var orders = new Order[count];
        for (var i = 0; i < count; i++)
        {
            var size = Math.Round(10 * _random.NextDouble(), 3);
            var days = Math.Round(size + (2 * _random.NextDouble()), 3);
            orders[i] = new($"o{_orders++}", size, isClassifier ? (days > 7 ? 1 : 0) : days);
            _labelSum += orders[i].Label;
        }
        return orders;
    }

    private async Task TrainAsync()
    {
        var folder = Directory.CreateTempSubdirectory("oml-orders-");
        var file = Path.Combine(folder.FullName, "orders.csv");
        var lines = Draw(FirstRows)
            .Select(order =>
                string.Create(
                    CultureInfo.InvariantCulture,
                    $"{order.Key},{order.Size},{(isClassifier ? order.Class : order.Label)}"
                )
            );
        await File.WriteAllLinesAsync(file, ["order,size,label", .. lines], Token);
        await Client.Datasets.ImportAsync(_name, [file], cancellationToken: Token);
        folder.Delete(recursive: true);

        var config = $$"""
            model: {{_name}}
            dataset: {{_name}}
            model_type: trees
            input_features: [{ name: size, type: number }]
            output_features: [{ name: label, type: {{(isClassifier ? "binary" : "number")}} }]
            """;
        var submitted = await Client.Runs.SubmitAsync(config, new TrainingRunId(_name), Token);
        var run = await cluster.WatchAsync(submitted.Id, snapshot => snapshot.EndedAt is not null);
        Assert.True(run.Phase is TrainingRunPhase.Succeeded, run.Error);
    }

    private async Task<IEnumerable<double>> PredictAsync(Order[] orders)
    {
        var response = await Client
            .Model(_name)
            .PredictAsync(
                [
                    .. orders.Select(order => new Dictionary<string, object?>
                    {
                        ["order"] = order.Key,
                        ["size"] = order.Size,
                    }),
                ],
                Token
            );
        return response.Predictions.Select(prediction =>
            isClassifier ? (prediction.Label == "true" ? 1 : 0) : prediction.Value!.Value
        );
    }

    private async Task ReportAsync(Order[] orders)
    {
        OutcomeReport[] reports =
        [
            .. orders
                .Where(order => !isClassifier || order.Label > 0)
                .Select(order => new OutcomeReport
                {
                    Key = order.Key,
                    Label = isClassifier ? order.Class : null,
                    Actual = isClassifier ? null : order.Label,
                }),
        ];
        if (reports.Length > 0)
            await Client.Models.SendFeedbackAsync(_name, reports, Token);
    }

    private async Task<RetrainingStatus> CycleAsync()
    {
        var run = (await Client.Models.RetrainAsync(_name, cancellationToken: Token)).Run!;

        // The cycle's task does not exist while it waits for an earlier cycle.
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(500));
        RetrainingStatus status;
        do status = await Client.Models.GetRetrainingAsync(_name, Token);
        while (status.IsRunning && await timer.WaitForNextTickAsync(Token));

        var cycle = await Client.Work.WatchAsync(run, Token).LastAsync(Token);
        output.WriteLine(
            $"{cycle.EndedAt:T} {_name}@{status.Champion} has {status.Rows} outcomes: {status.Summary}"
        );
        Assert.True(cycle.Phase is WorkPhase.Succeeded, cycle.Error);
        return status;
    }

    private sealed record Order(string Key, double Size, double Label)
    {
        public string Class => Label > 0 ? "true" : "false";
    }
}
