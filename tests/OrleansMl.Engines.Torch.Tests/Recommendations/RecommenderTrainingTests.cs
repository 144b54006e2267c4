using System.Globalization;
using System.Text.Json;
using OrleansMl.Contracts.Serving;
using OrleansMl.Contracts.Training;
using OrleansMl.Core.Tensors;
using OrleansMl.Engines.Torch.Tests.Training;
using static System.FormattableString;

namespace OrleansMl.Engines.Torch.Tests.Recommendations;

/// <summary>Trains on a shop in which six groups of users each like 30 items.</summary>
public sealed class RecommenderTrainingTests : IDisposable
{
    private const long Start = 1_700_000_000;
    private const int Period = 100 * 86_400;
    private const long End = Start + Period;
    private const string Ndcg = "ndcg_at_10";

    private static readonly List<Purchase> Shop = DrawShop();

    private readonly ImportedModel _model = new();

    public void Dispose() => _model.Dispose();

    [Fact]
    public async Task The_run_splits_by_time_and_finds_the_groups()
    {
        var model = await TrainAsync(Shop);

        Assert.Contains("ignores the dataset's splits", model.Report, StringComparison.Ordinal);
        Assert.Equal(0.2, TestOf(model).Metrics[Ndcg], 0.04);
        Assert.Equal("treat users as independent", TestOf(model).IntervalMethod);
        Assert.DoesNotContain("not significantly better", model.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_run_warns_of_items_without_a_pattern()
    {
        var items = Shop.Select(row => row.Item).ToArray();
        new Random(0).Shuffle(items);

        var model = await TrainAsync(Shop.Zip(items, (row, item) => row with { Item = item }));

        Assert.InRange(TestOf(model).Metrics[Ndcg], 0, 0.04);
        Assert.Contains(model.Outcome.Notes, note =>
            note.Contains(
                "not significantly better than recent popularity",
                StringComparison.Ordinal
            )
        );
    }

    [Fact]
    public async Task A_bot_neither_turns_repeats_on_nor_spoils_the_weights()
    {
        var bot = Enumerable
            .Range(0, 5_000)
            .Select(second => new Purchase("bot", "a0", End + second));
        string[] own = ["c1", "c2", "c3"];

        var model = await TrainAsync([.. Shop, .. bot]);

        Assert.Equal(
            "cccccccccc",
            string.Concat(Recommend(model, own).Except(own).Select(item => item[0]))
        );
        Assert.Equal(0.2, TestOf(model).Metrics[Ndcg], 0.04);
    }

    [Fact]
    public async Task A_date_far_in_the_future_does_not_hide_a_trend()
    {
        var early = Enumerable
            .Range(0, 400)
            .Select(i => new Purchase($"y{i}", "y0", Start + (i * 5_000)));
        var late = Enumerable
            .Range(0, 200)
            .Select(i => new Purchase($"z{i}", "z0", End - (i * 8_000)));
        var future = new DateTimeOffset(2099, 1, 1, 0, 0, 0, TimeSpan.Zero).ToUnixTimeSeconds();

        var model = await TrainAsync(
            [.. Shop, .. early, .. late, new("u1", "a1", future)],
            asDates: true
        );

        Assert.Equal("z0", Recommend(model, history: [])[0]);
        Assert.Contains("2099-01-01", model.Report, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rare_new_item_leads_no_list()
    {
        var model = await TrainAsync([.. Shop, new("u1", "only", End)]);

        Assert.DoesNotContain("only", Recommend(model, history: []));
        Assert.DoesNotContain("only", Recommend(model, ["c1"], top: 25));
    }

    private static List<Purchase> DrawShop()
    {
        var random = new Random(0);
        var items = Enumerable.Range(0, 30).ToArray();
        List<Purchase> rows = [];
        for (var user = 0; user < 600; user++)
        {
            random.Shuffle(items);
            foreach (var item in items[..8])
                rows.Add(
                    new($"u{user}", $"{"abcdef"[user % 6]}{item}", Start + random.Next(Period))
                );
        }
        return rows;
    }

    private static Evaluation TestOf(TrainedModel model) => model.Outcome.Evaluations[0];

    private static List<string> Recommend(TrainedModel model, string[] history, long top = 10)
    {
        using var session = TrainingBench.Reference.Load(
            model.Outcome.OnnxPath,
            model.Outcome.Signature!
        );
        var events = JsonSerializer.Serialize(
            history.Select((item, time) => new object[] { item, time })
        );

        var list = session.Run(
            [
                Row("history", "BYTES", TensorValues.OfTexts(events)),
                Row("top", "INT64", BitConverter.GetBytes(top)),
            ],
            ["item"]
        )[0];

        var items = JsonElement.Parse(TensorValues.Elements(list)[0].Span).EnumerateArray();
        return [.. items.Select(each => each.GetProperty("item").GetString()!)];

        static InferenceTensor Row(string name, string datatype, byte[] data) =>
            new()
            {
                Name = name,
                Datatype = datatype,
                Shape = [1],
                Data = data,
            };
    }

    private async Task<TrainedModel> TrainAsync(IEnumerable<Purchase> rows, bool asDates = false)
    {
        await _model.AppendAsync([
            "user,item,time",
            .. rows.Select(row => $"{row.User},{row.Item},{Format(row.Time)}"),
        ]);
        return _model.Train(
            "time: time\noutput_features: [{ name: item, type: recommendation, user: user }]"
        );

        string Format(long time) =>
            asDates
                ? DateTimeOffset
                    .FromUnixTimeSeconds(time)
                    .ToString("s", CultureInfo.InvariantCulture)
                : Invariant($"{time}");
    }

    /// <param name="Time">Unix seconds.</param>
    private sealed record Purchase(string User, string Item, long Time);
}
