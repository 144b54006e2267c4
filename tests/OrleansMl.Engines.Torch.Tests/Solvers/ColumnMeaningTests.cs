using System.Runtime.InteropServices;
using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving;
using OrleansMl.Core.Inference;
using OrleansMl.Core.Training;
using OrleansMl.Engines.Onnx;
using OrleansMl.Engines.Torch.Tests.Datasets;
using OrleansMl.Engines.Torch.Tests.Training;
using OrleansMl.Updates.Safetensors;

namespace OrleansMl.Engines.Torch.Tests.Solvers;

/// <summary>Checks that column semantics survive export, by calling the graph as a client would.</summary>
public sealed class ColumnMeaningTests : IDisposable
{
    private readonly TrainingBench _bench = new();
    private readonly RecordingObserver _observer = new();

    public void Dispose()
    {
        _bench.Dispose();
        _observer.Dispose();
    }

    [Fact]
    public void Unix_times_a_minute_apart_and_long_ids_stay_different()
    {
        var data = new MemoryDataset(200)
            .Integer("seen", row => 1_700_000_000 + (60 * row))
            .Integer("id", row => 9_007_199_254_740_993 + (row * row % 100))
            .Number("load", row => row + (row * row % 100));

        // A larger penalty would shrink the weights.
        var outcome = Train(
            data,
            "seen: number, id: number",
            "load: number",
            "trainer: { optimizer: { type: newton, penalty: 0.001 } }"
        );

        Assert.Equal(["FP64", "INT64"], outcome.Signature!.Inputs.Select(i => i.Datatype));
        var loads = Ask(
            outcome,
            Tensor("seen", "FP64", 1_700_000_000.0, 1_700_000_060.0, 1_700_000_000.0),
            Tensor(
                "id",
                "INT64",
                9_007_199_254_740_993,
                9_007_199_254_740_993,
                9_007_199_254_740_994
            )
        );
        Assert.InRange(loads[0], -0.01, 0.01);
        Assert.Equal([1, 1], loads[1..].Select(load => load - loads[0]), (x, y) =>
            Math.Abs(x - y) < 0.02
        );
    }

    [Theory]
    [InlineData("")]
    [InlineData("trainer: { epochs: 30, seed: 1 }")]
    [InlineData("trainer: { epochs: 30, seed: 2 }")]
    [InlineData("trainer: { epochs: 30, seed: 2 }\ncombiner: { hidden: [4] }")]
    public void A_constant_column_has_no_effect_and_an_unseen_category_a_middling_one(
        string trainer
    )
    {
        var data = new MemoryDataset(120)
            .Integer("year", _ => 2024)
            .Text("plan", row => row % 2 == 0 ? "pro" : "plus")
            .Number("price", row => row % 2 == 0 ? 10 : 20);

        var outcome = Train(data, "year: number, plan: category", "price: number", trainer);

        var prices = Ask(
            outcome,
            Tensor("year", "FP32", 2024f, 2034, 2024, 2024),
            Texts("plan", "pro", "pro", "plus", "gold")
        );
        Assert.Equal(prices[0], prices[1]);
        var middle = (prices[0] + prices[2]) / 2;
        Assert.InRange(prices[3], middle - 1.5f, middle + 1.5f);
    }

    [Theory]
    [InlineData("plus")]
    [InlineData(null)]
    public void A_category_of_unlabeled_rows_only_is_scored_as_an_unknown_one(string? third)
    {
        string?[] plans = ["pro", "plus", third, "trial"];
        double[] targets = [10, 20, 30, double.NaN];
        var data = new MemoryDataset(120)
            .Text("plan", row => plans[row % 4])
            .Number("price", row => targets[row % 4]);

        var outcome = Train(data, "plan: category", "price: number", "trainer: { epochs: 3 }");

        var prices = Ask(outcome, Texts("plan", "gold", "trial", "pro"));
        Assert.Equal(prices[0], prices[1], 1e-4f);
        Assert.NotEqual(prices[0], prices[2]);
    }

    [Fact]
    public void A_warm_start_without_missing_categories_keeps_their_learned_embedding()
    {
        const string Config = """
            model: m
            dataset: memory
            input_features: [{ name: plan, type: category, encoder: { type: embedding, dimension: 2 } }]
            output_features: [{ name: price, type: number }]
            trainer: { epochs: 2, optimizer: { type: adam, weight_decay: 0 } }
            """;
        var earlier = Rows("pro", "plus", null);
        var first = _bench.Train(earlier, Config, _observer);

        var second = _bench.Train(
            Rows("pro", "plus", "plus"),
            Config + "\nstart_from: before@1",
            _observer,
            start: TrainingBench.StartOf(first, earlier)
        );

        Assert.Equal(MissingEmbedding(first), MissingEmbedding(second));

        static MemoryDataset Rows(params string?[] plans) =>
            new MemoryDataset(120)
                .Text("plan", row => plans[row % 3])
                .Number("price", row => row % 3 * 10);

        static float[] MissingEmbedding(TrainingOutcome outcome) =>
            SafetensorsFile
                .Read(outcome.WeightsPath)
                .Get("inputs.plan.encoder.0.weight")
                .AsSingles()
                .ToArray()[..2];
    }

    [Fact]
    public void A_date_encodes_its_month_weekday_and_hour()
    {
        static DateTime When(int row) => new DateTime(1967, 1, 1).AddHours((row * 37) + (row / 7));
        static long Moment(DateTime time) =>
            (time - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        static double Load(DateTime time) =>
            (time.Month is > 3 and < 9 ? 50 : 0)
            + (time.DayOfWeek is DayOfWeek.Sunday ? 20 : 0)
            + (time.Hour is > 7 and < 18 ? 10 : 0);
        var data = new MemoryDataset(4000, 0, 400)
            .Date("at", row => row % 50 == 0 ? null : Moment(When(row)))
            .Number("load", row => Load(When(row)));

        var outcome = Train(data, "at: date", "load: number");

        Assert.True(outcome.Evaluations[^1].Metrics["r2"] > 0.9);
        Assert.Equal(ColumnKind.Date, outcome.Signature!.Inputs[0].Kind);
        DateTime[] times =
        [
            new(1968, 2, 29, 23, 59, 59),
            new(1970, 1, 1),
            new(2000, 2, 29, 8, 0, 0),
            new(2024, 3, 31, 7, 59, 59),
            new(2100, 3, 1, 18, 0, 0),
        ];
        var loads = Ask(outcome, Tensor("at", "INT64", [.. times.Select(Moment)]));
        // There is no trend over the 17 years, only seasonality.
        Assert.Equal(times.Select(t => (float)Load(t)), loads, (x, y) => Math.Abs(x - y) < 4);
    }

    private TrainingOutcome Train(
        MemoryDataset data,
        string inputs,
        string output,
        string trainer = ""
    )
    {
        static string Feature(string words) =>
            $"{{ name: {words.Split(':')[0].Trim()}, type: {words.Split(':')[1].Trim()} }}";
        return _bench.Train(
            data,
            $"""
            model: m
            dataset: memory
            input_features: [{string.Join(", ", inputs.Split(',').Select(Feature))}]
            output_features: [{Feature(output)}]
            {trainer.Replace("\n", "\n            ", StringComparison.Ordinal)}
            """.Replace("\n            ", "\n", StringComparison.Ordinal),
            _observer
        );
    }

    private static InferenceTensor Tensor<T>(string name, string datatype, params T[] values)
        where T : unmanaged =>
        new()
        {
            Name = name,
            Datatype = datatype,
            Shape = [values.Length, 1],
            Data = MemoryMarshal.AsBytes(values.AsSpan()).ToArray(),
        };

    private static InferenceTensor Texts(string name, params string[] values) =>
        new()
        {
            Name = name,
            Datatype = "BYTES",
            Shape = [values.Length, 1],
            Data = values
                .SelectMany(text =>
                    BitConverter
                        .GetBytes((uint)text.Length)
                        .Concat(System.Text.Encoding.ASCII.GetBytes(text))
                )
                .ToArray(),
        };

    private static float[] Ask(TrainingOutcome outcome, params InferenceTensor[] inputs)
    {
        using var services = new ServiceCollection()
            .AddLogging()
            .AddSingleton(TimeProvider.System)
            .AddOnnxEngine()
            .BuildServiceProvider();
        using var session = services
            .GetRequiredService<IInferenceEngine>()
            .Load(outcome.OnnxPath, outcome.Signature!);
        return MemoryMarshal
            .Cast<byte, float>(Assert.Single(session.Run(inputs, [])).Data.Span)
            .ToArray();
    }
}
