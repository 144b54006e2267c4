using System.Runtime.InteropServices;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Serving.Watching;
using OrleansMl.Core.Datasets;
using OrleansMl.Core.Monitoring;
using OrleansMl.Core.Monitoring.Distance;
using OrleansMl.Core.Tensors;

namespace OrleansMl.Core.Tests.Monitoring;

public sealed class OutOfDistributionTests
{
    private static readonly WatchPolicy Policy = new()
    {
        Outliers = new(),
        OutOfDistribution = new() { FalsePositiveRate = 0.02 },
        Alerts =
        [
            new()
            {
                Name = "far",
                Measure = WatchMeasure.OutOfDistributionShare,
                Above = 0.1,
            },
        ],
    };

    private static readonly ModelVersionSnapshot Version = WatchWorld.Version with
    {
        Signature = new ModelSignature
        {
            Inputs = [Input("height", "FP32"), Input("weight", "FP32"), Input("size", "BYTES")],
            Outputs = [],
        },
    };

    [Fact]
    public void Normal_rows_are_flagged_at_the_requested_rate()
    {
        var (counter, counts) = Count(4_000, People(4_000, seed: 2));

        Assert.InRange((double)counts.OutOfDistribution / counts.MeasuredRows, 0.01, 0.03);
        Assert.Empty(Alerts(counter, counts));
        Assert.Empty(counter.Report("silo")!.Problems!);
    }

    [Theory]
    [InlineData("weight")]
    [InlineData("size")]
    public void Unusual_combinations_of_normal_values_raise_an_alert_that_single_columns_miss(
        string swapped
    )
    {
        // Each column keeps its distribution, but one belongs to a person of the opposite height.
        var people = People(400, seed: 2).OrderBy(person => person.Height).ToList();
        Person[] mixed =
        [
            .. people.Zip(people.AsEnumerable().Reverse(), (a, b) =>
                swapped == "size" ? a with { Size = b.Size } : a with { Weight = b.Weight }
            ),
        ];

        var (counter, counts) = Count(4_000, mixed);

        Assert.Equal(0, counts.Outliers);
        Assert.InRange((double)counts.OutOfDistribution / counts.MeasuredRows, 0.7, 1);
        Assert.Equal("far", Assert.Single(Alerts(counter, counts)).Rule);
        Assert.Equal(
            [397, 398, 399],
            counter.Report("silo")!.OutOfDistribution!.Select(example => example.Row)
        );
    }

    [Fact]
    public void Too_few_reference_rows_are_reported_and_nothing_is_measured()
    {
        var (counter, counts) = Count(30, People(400, seed: 2));

        Assert.Equal(0, counts.MeasuredRows);
        Assert.Contains(
            "expected at least 20 reference rows",
            Assert.Single(counter.Report("silo")!.Problems!),
            StringComparison.Ordinal
        );
    }

    [Fact]
    public void A_version_without_a_reference_says_that_its_alert_cannot_fire()
    {
        var profile = ProfileBuilder.Build(Version, null, Policy);

        Assert.Null(profile.Distance);
        Assert.Contains(profile.Problems, problem =>
            problem.Contains("cannot fire", StringComparison.Ordinal)
        );
    }

    [Fact]
    public void An_alert_on_the_measure_needs_its_section() =>
        Assert.Contains(
            "needs the section watch.outOfDistribution",
            Assert.Single(WatchPolicyChecks.Problems(Policy with { OutOfDistribution = null })),
            StringComparison.Ordinal
        );

    private static (VersionCounter, WindowCounts) Count(int referenceRows, Person[] live)
    {
        var people = People(referenceRows, seed: 1);
        DatasetColumn[] schema =
        [
            new() { Name = "height", Kind = ColumnKind.Number },
            new() { Name = "weight", Kind = ColumnKind.Number },
            new() { Name = "size", Kind = ColumnKind.Text },
        ];
        var batch = new DatasetBatch(
            people.Length,
            [.. people.Select((_, row) => row % 3 == 0 ? DatasetSplits.Test : DatasetSplits.Train)],
            [
                new() { Numbers = [.. people.Select(person => person.Height)] },
                new() { Numbers = [.. people.Select(person => person.Weight)] },
                new() { Texts = [.. people.Select(person => person.Size)] },
            ]
        );
        var statistics = new DatasetStatistics(schema, new StatisticsLimits());
        statistics.Add(batch);
        var manifest = WatchWorld.People with
        {
            Schema = schema,
            Statistics = statistics.ToStatistics(),
            Rows = people.Length,
            Shards =
            [
                new()
                {
                    Artifact = default,
                    Rows = people.Length,
                    Bytes = 1,
                    SinceVersion = 1,
                },
            ],
        };

        var profile = ProfileBuilder.Build(Version, manifest, Policy);
        var sample = new DistanceSample(profile.Distance!);
        sample.Add(batch);
        var counter = new VersionCounter(
            profile,
            4,
            new DistanceDetector(profile.Distance!, sample.Rows.Reference, sample.Rows.HeldOut)
        );
        counter.Add(
            WatchWorld.Call(0) with
            {
                Inputs =
                [
                    Numbers("height", live.Select(person => person.Height)),
                    Numbers("weight", live.Select(person => person.Weight)),
                    WatchWorld.Data(
                        "size",
                        "BYTES",
                        TensorValues.OfTexts(live.Select(person => person.Size)),
                        live.Length,
                        1
                    ),
                ],
            },
            Policy.Outliers,
            distantExamples: 3
        );
        return (counter, counter.Report("silo")!.Windows[0]);

        InferenceTensor Numbers(string name, IEnumerable<double> values) =>
            WatchWorld.Data(
                name,
                "FP32",
                MemoryMarshal
                    .AsBytes(values.Select(value => (float)value).ToArray().AsSpan())
                    .ToArray(),
                live.Length,
                1
            );
    }

    private static IReadOnlyList<AlertSnapshot> Alerts(
        VersionCounter counter,
        WindowCounts counts
    ) =>
        AlertEvaluation
            .AfterWindow(
                Policy,
                counter.Profile,
                [counts],
                [],
                new Dictionary<string, int>(),
                WatchWorld.Now
            )
            .Raised;

    private static Person[] People(int count, int seed)
    {
        var random = new Random(seed);
        return
        [
            .. Enumerable
                .Range(0, count)
                .Select(_ => 150 + (50 * random.NextDouble()))
                .Select(height => new Person(
                    height,
                    height - 105 + (10 * random.NextDouble()),
                    height < 175 ? "small" : "large"
                )),
        ];
    }

    private static TensorSignature Input(string name, string datatype) =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [-1, 1],
        };

    private sealed record Person(double Height, double Weight, string Size);
}
