using System.Globalization;
using System.Text;
using System.Text.Json;
using OrleansMl.Client;
using OrleansMl.Client.Serving.Events;
using OrleansMl.Cluster.Tests.Operations;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Serving.Events;
using OrleansMl.Contracts.Work;

namespace OrleansMl.Cluster.Tests.Features;

/// <summary>Checks online and training features for out-of-order events while silos are killed.</summary>
public sealed class KilledFeaturesTests(ClusterFixture cluster, ITestOutputHelper output)
{
    private const int Events = 600;
    private const int Batch = 50;
    private const int Customers = 12;
    private const int Asks = 90;

    private const string View = """
        topic: visits
        keys: [customer]
        time: at
        ttl: 20d
        where: amount < 900
        features:
          - amount
          - { name: half, value: amount / 2 }
          - { name: spent_3d, value: amount, aggregation: sum, window: 3d }
          - { name: visits_7d, aggregation: count, window: 7d }
          - { name: shops, value: shop, aggregation: distinct }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Serving_and_training_see_the_same_features_despite_killed_silos()
    {
        var random = new Random(20_260_102);
        var client = cluster.Client;
        await client.Topics.PutAsync("visits", new TopicSpec { Partitions = 3 }, Token);
        var events = Draw(random);
        await PublishAsync(events[..Batch]);
        await client.Features.SaveAsync("visits", View, Token);
        using var over = new CancellationTokenSource();
        var reading = ReadOnAsync(over.Token);
        for (var at = Batch; at < Events; at += Batch)
        {
            await PublishAsync(events[at..(at + Batch)]);
            if (at % (4 * Batch) != 0)
                continue;
            // The silo that publishes them may be this one, and so may be the one that answers.
            await client.Work.SubmitAsync("features", "views: [visits]", cancellationToken: Token);
            var silo = $"silo-{random.Next(1, 4)}";
            output.WriteLine($"kill {silo} after {at} events");
            await cluster.Script.RunAsync("kill", silo);
            await cluster.Script.RunAsync("scale", "3");
        }
        await over.CancelAsync();
        Assert.True(await reading > 0);

        var asks = Enumerable
            .Range(0, Asks)
            .Select(i =>
                (Customer: random.Next(Customers + 1), At: Day(random.Next(60)), Number: i)
            )
            .ToList();
        var trained = await TrainedAsync(asks);
        for (var silo = 1; silo <= 3; silo++)
        {
            using var gateway = new OrleansMlClient($"{cluster.Script.Url($"silo-{silo}")}");
            foreach (var ask in asks)
            {
                var answered = await gateway.Features.ReadAsync(
                    ["visits"],
                    [new Dictionary<string, object?> { ["customer"] = ask.Customer }],
                    DateTimeOffset.Parse($"{ask.At}Z", CultureInfo.InvariantCulture),
                    Token
                );
                Assert.Equal(
                    $"{ask}: {Text(trained[ask.Number])}",
                    $"{ask}: {Text(answered.Rows[0])}"
                );
            }
        }
        // Some were known, and some were not.
        Assert.InRange(trained.Values.Count(row => Text(row).Contains("null")), 1, Asks - 1);
    }

    [Fact]
    public async Task A_silo_that_is_killed_while_it_publishes_costs_an_attempt_and_no_value()
    {
        const int Rows = 500_000;
        var client = cluster.Client;
        var file = Path.GetTempFileName();
        await File.WriteAllLinesAsync(
            file,
            Enumerable.Range(0, Rows).Select(i => $"{i},2025-01-01,{i % 1000}").Prepend("id,at,x"),
            Token
        );
        await client.Datasets.ImportAsync(
            "many",
            [file],
            new DatasetImportOptions { CommandId = "import-many" },
            cancellationToken: Token
        );
        File.Delete(file);
        await client.Features.SaveAsync("many", "{ dataset: many, keys: [id], time: at }", Token);
        var work = await client.Work.SubmitAsync(
            "features",
            "views: [many]",
            cancellationToken: Token
        );
        var isKilled = false;
        await foreach (var seen in client.Work.WatchAsync(work.Id, Token))
        {
            work = seen;
            if (isKilled || seen.Phase is not WorkPhase.Running)
                continue;
            await cluster.Script.RunAsync("kill", seen.Attempts[^1].Slot.Split('/')[0]);
            isKilled = true;
        }
        await cluster.Script.RunAsync("scale", "3");
        Assert.True(work.Phase is WorkPhase.Succeeded, work.Error);
        Assert.True(work.Attempts.Count > 1, "It was published before the silo died.");
        var read = await client.Features.ReadAsync(
            ["many"],
            [new Dictionary<string, object?> { ["id"] = Rows - 1 }],
            cancellationToken: Token
        );
        Assert.Equal(999, read.Rows[0]["x"].GetInt32());
    }

    /// <summary>Reads continuously; every read must succeed on some silo.</summary>
    private async Task<int> ReadOnAsync(CancellationToken over)
    {
        // The pause leaves CPU time for the silos that restart.
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(25));
        var reads = 0;
        while (!over.IsCancellationRequested && await timer.WaitForNextTickAsync(Token))
        {
            try
            {
                await cluster.Client.Features.ReadAsync(
                    ["visits"],
                    [new Dictionary<string, object?> { ["customer"] = reads % Customers }],
                    cancellationToken: Token
                );
                reads++;
            }
            catch (OrleansMlException error) when (reads == 0)
            {
                // Not published yet.
                output.WriteLine(error.Message);
            }
        }
        return reads;
    }

    /// <summary>Returns the training set's features for each query.</summary>
    private async Task<Dictionary<int, IReadOnlyDictionary<string, JsonElement>>> TrainedAsync(
        List<(int Customer, string At, int Number)> asks
    )
    {
        var csv = new StringBuilder("number,customer,asked\n");
        foreach (var ask in asks)
            csv.Append(CultureInfo.InvariantCulture, $"{ask.Number},{ask.Customer},{ask.At}\n");
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, csv.ToString(), Token);
        await cluster.Client.Datasets.ImportAsync(
            "visits-asked",
            [file],
            new DatasetImportOptions { CommandId = "import-visits-asked" },
            cancellationToken: Token
        );
        File.Delete(file);
        var work = await cluster.Client.Work.SubmitAsync(
            "training-set",
            "{ dataset: visits-asked, time: asked, output: visits-joined, features: [visits] }",
            cancellationToken: Token
        );
        WorkSnapshot? last = null;
        await foreach (var seen in cluster.Client.Work.WatchAsync(work.Id, Token))
            last = seen;
        Assert.True(last is { Phase: WorkPhase.Succeeded }, $"{last?.Phase}: {last?.Error}");
        var rows = await cluster.Client.Datasets.PreviewAsync(
            "visits-joined",
            limit: Asks,
            cancellationToken: Token
        );
        Assert.Equal(Asks, rows.Rows.Count);
        return rows.Rows.ToDictionary(
            row => row.Values["number"].GetInt32(),
            row => (IReadOnlyDictionary<string, JsonElement>)row.Values
        );
    }

    private async Task PublishAsync(IReadOnlyList<EventRequest> events)
    {
        while (true)
        {
            try
            {
                await cluster.Client.Topics.PublishAsync("visits", events, Token);
                return;
            }
            catch (OrleansMlException e) when (e.Status is null || (int)e.Status >= 500)
            {
                output.WriteLine($"again: {e.Message}");
            }
        }
    }

    /// <summary>Generates shuffled events with colliding days and amounts, some of them late.</summary>
    private static List<EventRequest> Draw(Random random)
    {
        List<EventRequest> events =
        [
            .. Enumerable
                .Range(0, Events)
                .Select(i =>
                {
                    var day = random.Next(40);
                    return new EventRequest
                    {
                        Id = $"v-{i}",
                        Data = JsonSerializer.SerializeToElement(
                            new
                            {
                                customer = random.Next(Customers),
                                at = Day(day),
                                amount = random.Next(1000) / 3.0,
                                shop = $"shop {random.Next(4)}",
                                published_at = Day(day + random.Next(4)),
                            }
                        ),
                    };
                }),
        ];
        return events;
    }

    private static string Day(int day) =>
        new DateTime(2026, 1, 1).AddDays(day).ToString("yyyy-MM-dd", CultureInfo.InvariantCulture);

    private static string Text(IReadOnlyDictionary<string, JsonElement> row) =>
        string.Join(
            ", ",
            new[] { "amount", "half", "spent_3d", "visits_7d", "shops" }.Select(name =>
                row.TryGetValue(name, out var value) && value.ValueKind is not JsonValueKind.Null
                    ? value.GetRawText()
                    : "null"
            )
        );
}
