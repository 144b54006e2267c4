using OrleansMl.Client;
using OrleansMl.Client.Typed;

namespace OrleansMl.Cases.Tests.Serving;

/// <summary>Classes with free text train well without options.</summary>
public sealed class TypedTextTests(CasesSilo silo) : IDisposable
{
    private static readonly string Attachment = new('x', 2_000);

    private readonly OrleansMlClient _client = new(new() { Endpoints = [silo.Address] });
    private readonly Random _random = new(1);

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    private OrleansMlContext Context => OrleansMlContext.OverHttp(_client);

    public void Dispose() => _client.Dispose();

    [Fact]
    public async Task Text_with_a_few_long_values_is_recognized_and_does_not_cost_a_table_its_trees()
    {
        Ticket[] tickets =
        [
            .. from i in Enumerable.Range(0, 400)
            let km = _random.Next(400)
            select new Ticket(
                $"this is ticket number {i}{(i % 50 == 0 ? Attachment : "")}",
                km,
                km is > 100 and < 300
            ),
        ];

        var model = await Context.TrainAsync(
            tickets,
            row => row.Late,
            "text-tickets",
            cancellationToken: Cancel
        );

        Assert.InRange(await AccuracyAsync(model, tickets, row => row.Late), 0.97, 1);
        var withText = await _client.Runs.CheckAsync(Config("{ text: true }"), Cancel);
        Assert.Equal(["text", "number"], withText.Inputs.Select(input => input.Type));
        var withoutText = await _client.Runs.CheckAsync(Config("all"), Cancel);
        Assert.Equal("Km", Assert.Single(withoutText.Inputs).Name);
        Assert.Contains(withoutText.Notes, note =>
            note.Contains("free text in 'Text'", StringComparison.Ordinal)
        );

        static string Config(string inputs) =>
            $"{{ model: text-check, dataset: text-tickets, input_features: {inputs}, output_features: [{{ name: Late, type: binary }}] }}";
    }

    [Fact]
    public async Task Sentences_alone_predict_a_sentiment_and_online_learning_keeps_them()
    {
        Review[] reviews =
        [
            .. Enumerable
                .Range(0, 600)
                .Select(i => new Review(i % 2 == 0, Write(i % 2, words: 9, topicWords: 100))),
        ];

        var model = await Context.TrainAsync(
            reviews[..400],
            row => row.Label,
            "text-reviews",
            cancellationToken: Cancel
        );

        Assert.InRange(await AccuracyAsync(model, reviews[400..], row => row.Label), 0.9, 1);

        var topic = Context.Topic<Review>("text-reviews");
        await topic.CreateAsync(cancellationToken: Cancel);
        var run = await Context.LearnOnlineAsync(
            topic,
            row => row.Label,
            model.Name,
            new() { VersionEvery = 5 },
            Cancel
        );
        foreach (var review in reviews[..5])
            await topic.PublishAsync(review, cancellationToken: Cancel);
        while ((await model.PredictAsync(reviews[0], Cancel)).Version == 1)
        {
            Assert.Null((await _client.Runs.GetAsync(run.Id, Cancel)).Error);
            await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, Cancel);
        }
        await _client.Runs.CancelAsync(run.Id, Cancel);

        Assert.InRange(await AccuracyAsync(model, reviews[400..], row => row.Label), 0.9, 1);
    }

    [Fact]
    public async Task Long_texts_next_to_other_columns_predict_many_unequal_classes()
    {
        Issue[] issues =
        [
            .. from i in Enumerable.Range(0, 500)
            let area = (int)(10 * Math.Pow(_random.NextDouble(), 2))
            select new Issue(
                $"{i}",
                $"area-{area}",
                Write(area, words: 6, topicWords: 60),
                $"team-{i % 3}",
                _random.Next(50),
                i % 20 == 0 ? "" : Write(area, _random.Next(3, 60), topicWords: 60)
            ),
        ];

        var model = await Context.TrainAsync(
            issues[..400],
            row => row.Area,
            "text-issues",
            cancellationToken: Cancel
        );

        Assert.InRange(await AccuracyAsync(model, issues[400..], row => row.Area), 0.8, 1);
        var again = await Context.TrainAsync(
            issues[..400],
            row => row.Area,
            "text-issues",
            cancellationToken: Cancel
        );
        Assert.Equal(model.Run.Id, again.Run.Id);
    }

    private static async Task<double> AccuracyAsync<TRow, TLabel>(
        TrainedModel<TRow, TLabel> model,
        TRow[] rows,
        Func<TRow, TLabel> label
    ) =>
        (await model.PredictManyAsync(rows, Cancel))
            .Zip(rows)
            .Average(pair => Equals(pair.First.Value, label(pair.Second)) ? 1 : 0);

    /// <summary>Every third word belongs to the topic, and each of these is too rare for a tree's leaf.</summary>
    private string Write(int topic, int words, int topicWords) =>
        string.Join(
            ' ',
            Enumerable
                .Range(0, words)
                .Select(i =>
                    Spell(
                        i % 3 == 0
                            ? (1_000 * (topic + 1)) + _random.Next(topicWords)
                            : _random.Next(100)
                    )
                )
        );

    private static string Spell(int word) =>
        new Random(word).GetString("abcdefghijklmnopqrstuvwxyz", 6);

    private sealed record Ticket(string Text, int Km, bool Late);

    private sealed record Review(bool Label, string Text);

    private sealed record Issue(
        string Number,
        string Area,
        string Title,
        string Team,
        int Votes,
        string Description
    );
}
