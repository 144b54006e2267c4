using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Datasets.Splitting.Repeats;
using OrleansMl.Core.Training;
using OrleansMl.Core.Training.Architectures;
using OrleansMl.Core.Training.Leakage;
using OrleansMl.Data.Datasets;
using OrleansMl.Data.Tests.Datasets;
using OrleansMl.TestSupport.Datasets;

namespace OrleansMl.Data.Tests.Training;

/// <summary>The leakage checks on imported, made-up tables.</summary>
public sealed class LeakageChecksTests : IDisposable
{
    private readonly Import _import = new();
    private readonly Random _random = new(1);

    public void Dispose() => _import.Dispose();

    // The binary target is true in 0.2% of more rows than a sample holds.
    [Theory]
    [InlineData("category", 900)]
    [InlineData("number", 900)]
    [InlineData("binary", 40_000)]
    public async Task Each_planted_leak_is_named_and_no_legitimate_input_is(string type, int rows)
    {
        var scores = Draw(rows, _ => _random.NextDouble());
        var targets = scores.ConvertAll(score =>
            type switch
            {
                "number" => $"{Math.Exp(3 * score)}",
                "binary" => score > 0.998 ? "yes" : "no",
                _ => $"class{(int)(3 * score)}",
            }
        );
        var leaks =
            type == "number"
                ? PlantedLeaks.OfNumbers(targets.ConvertAll(double.Parse), seed: 2)
                : PlantedLeaks.OfClasses(targets, seed: 2);
        var lines = scores.Select(
            (score, row) =>
                $"{string.Join(',', leaks.Values.Select(cells => cells[row]))},{score + (0.5 * _random.NextDouble())},c{_random.Next(rows / 3)},{targets[row]}"
        );

        var warnings = await CheckAsync(
            [$"{string.Join(',', leaks.Keys)},strong,customer,y", .. lines],
            type
        );

        Assert.Equal(leaks.Keys, warnings.Select(warning => warning.Column).Distinct());
    }

    [Theory]
    [InlineData("{often}", "", false)]
    [InlineData("pin", "rate", false)]
    [InlineData("billing", "shipping", true)]
    [InlineData("status open", "status closed", true)]
    public async Task Typical_words_of_a_class_are_no_leak_but_a_label_in_the_text_is(
        string first,
        string second,
        bool isLeak
    )
    {
        var lines = Draw(400, row =>
        {
            var cue = (row % 2 == 0 ? first : second).Replace(
                "{often}",
                row % 5 < 3 ? "billing" : "",
                StringComparison.Ordinal
            );
            return $"w{_random.Next(50)} w{_random.Next(50)} {cue} w{_random.Next(50)} w{_random.Next(50)},{(row % 2 == 0 ? "billing" : "shipping")}";
        });

        var warnings = await CheckAsync(["message,y", .. lines], "category");

        Assert.Equal(
            isLeak ? [TrainingWarningCodes.TargetLeakage] : [],
            warnings.Select(warning => warning.Code)
        );
    }

    [Fact]
    public async Task An_input_that_only_identifies_an_entity_is_no_leak_once_entities_are_held_out()
    {
        var patients = Draw(100, patient =>
            $"p{patient},{_random.Next(1_000_000)},{_random.Next(2)}"
        );
        string[] lines =
        [
            "patient,chart,y,pulse",
            .. Draw(2_000, row => $"{patients[row % 100]},{_random.NextDouble()}"),
        ];

        var warnings = await CheckAsync(lines, "binary");

        Assert.Equal(["patient", "chart"], warnings.Select(warning => warning.Column).Distinct());
        Assert.Contains(warnings, warning => warning.Code == TrainingWarningCodes.GroupLeakage);
        Assert.All(warnings, warning => Assert.Contains("--group", warning.Message));
        Assert.Empty(await CheckAsync(lines, "binary", new SplitPolicy { Group = "patient" }));
    }

    [Fact]
    public async Task The_date_of_a_random_walk_is_no_leak_once_later_rows_are_held_out()
    {
        var price = 0.0;
        string[] lines =
        [
            "day,counter,y",
            .. Draw(1_000, day =>
                $"{DateTime.UnixEpoch.AddDays(day):yyyy-MM-dd},{day},{price += _random.NextDouble() - 0.5}"
            ),
        ];

        Assert.Contains(await CheckAsync(lines, "number"), warning =>
            warning.Column == "day" && warning.Message.Contains("--time", StringComparison.Ordinal)
        );
        Assert.Empty(await CheckAsync(lines, "number", new SplitPolicy { Time = "day" }));
    }

    [Fact]
    public async Task Splits_of_panel_data_are_reported_if_they_share_groups_or_periods()
    {
        string[] lines =
        [
            "day,country,batch,x,y",
            .. Draw(1_000, row =>
                $"{DateTime.UnixEpoch.AddDays(row / 20):yyyy-MM-dd},c{row % 20},{row / 30},{_random.NextDouble()},{(row / 1_000.0) + _random.NextDouble()}"
            ),
        ];
        const string Folds = ", cross_validation: { folds: 3, group: country }";

        Assert.Equal(
            [TrainingWarningCodes.TemporalLeakage, TrainingWarningCodes.GroupLeakage],
            await CodesAsync(new SplitPolicy(), Folds)
        );
        Assert.Equal(
            [TrainingWarningCodes.TemporalLeakage],
            await CodesAsync(new SplitPolicy { Time = "day", Group = "country" }, Folds)
        );
        Assert.Empty(await CodesAsync(new SplitPolicy { Time = "day", Group = "batch" }, ""));

        async Task<IEnumerable<string>> CodesAsync(SplitPolicy splits, string keys) =>
            (await CheckAsync(lines, "number", splits, keys)).Select(warning => warning.Code);
    }

    [Fact]
    public async Task Duplicated_rows_are_reported_as_overlap_and_coinciding_rows_are_not()
    {
        var measured = Draw(400, _ =>
            $"{_random.NextDouble()},{_random.NextDouble()},{_random.Next(2)}"
        );
        var answered = Draw(400, _ => $"{_random.Next(3)},{_random.Next(40)},{_random.Next(2)}");

        Assert.Equal(
            [TrainingWarningCodes.TrainTestOverlap],
            await CodesAsync(measured[..300], measured[290..])
        );
        Assert.Equal(
            [TrainingWarningCodes.TrainTestOverlap],
            await CodesAsync([.. measured, .. measured, .. measured[100..]], measured[..100])
        );
        Assert.Empty(await CodesAsync(answered[..300], answered[300..]));

        async Task<IEnumerable<string>> CodesAsync(List<string> train, List<string> test)
        {
            string[] lines =
            [
                "a,b,y,part",
                .. train.Select(row => $"{row},train"),
                .. test.Select(row => $"{row},test"),
            ];
            var warnings = await CheckAsync(
                lines,
                "binary",
                new SplitPolicy { Kind = SplitKind.Given, Column = "part" }
            );
            return warnings.Select(warning => warning.Code);
        }
    }

    [Theory]
    [InlineData(20)]
    [InlineData(500)]
    public async Task A_split_that_kept_coinciding_rows_together_is_reported_until_they_are_imported_again(
        int products
    )
    {
        var rows = Draw(3_000, _ => _random.Next(products))
            .Select(id => $"{Math.Sin(id)},{Math.Cos(id)},{_random.Next(2)}");
        string[] lines = ["price,weight,y", .. rows];

        var stored = await CheckAsync(lines, "binary", repeats: RepeatHandling.KeepTogether);

        Assert.Equal(TrainingWarningCodes.BiasedSplit, Assert.Single(stored).Code);
        Assert.Empty(await CheckAsync(lines, "binary"));
    }

    private static List<T> Draw<T>(int rows, Func<int, T> row) =>
        [.. Enumerable.Range(0, rows).Select(row)];

    private async Task<IReadOnlyList<TrainingWarning>> CheckAsync(
        IEnumerable<string> lines,
        string type,
        SplitPolicy? splits = null,
        string keys = "",
        RepeatHandling repeats = RepeatHandling.Analyze
    )
    {
        var request = new DatasetImportRequest
        {
            Name = "d",
            Files = [_import.File("d.csv", string.Join('\n', lines))],
            Splits = splits ?? new SplitPolicy(),
            Repeats = repeats,
        };
        var dataset = Import.Commit(await _import.RunAsync(request));
        var job = new TrainingJob
        {
            Config =
                $"{{ model: m, dataset: d, input_features: {{ text: true }}, output_features: [{{ name: y, type: {type} }}], model_type: trees{keys} }}",
            Dataset = dataset,
            ShardPaths =
            [
                .. dataset.Shards.Select(shard => _import.Artifacts.PathOf(shard.Artifact)),
            ],
            ScratchDirectory = "",
            Device = "cpu:0",
        };
        return LeakageChecks.Run(
            new ShardReader(),
            job,
            TrainingPlanner.Plan(job.Config, dataset),
            [],
            TestContext.Current.CancellationToken
        );
    }
}
