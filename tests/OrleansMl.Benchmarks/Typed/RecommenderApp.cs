using System.Globalization;
using System.Runtime;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans.Configuration;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Client.Typed;
using OrleansMl.Client.Typed.Recommendations;
using OrleansMl.Hosting;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Typed;

/// <summary>The application of <c>scripts/bench recommendations</c>. It trains a recommender in its silo, and measures a round of calls for each line of its input.</summary>
internal static class RecommenderApp
{
    public const string Name = "recommender-app";

    private const int EventsPerUser = 50;
    private const int Top = 10;

    // A user's items are spread over this many of the catalog, so that each item has all its neighbors.
    private const int Taste = 2_000;

    public static int Run(string[] arguments)
    {
        ServeAsync(
                Enum.Parse<DatabaseProvider>(arguments[0]),
                Parse(arguments[1]),
                Parse(arguments[2])
            )
            .GetAwaiter()
            .GetResult();
        return 0;
    }

    private static int Parse(string text) => int.Parse(text, CultureInfo.InvariantCulture);

    private static async Task ServeAsync(DatabaseProvider provider, int items, int users)
    {
        var none = CancellationToken.None;
        var folder = Directory.CreateTempSubdirectory("oml-recommender-");
        await using var database = await BenchDatabase.StartAsync(provider, none);
        using var host = CreateHost(
            provider is DatabaseProvider.Sqlite ? null : database.ConnectionString,
            folder
        );
        try
        {
            await host.StartAsync(none);
            var (recommender, _) = await host
                .Services.GetRequiredService<OrleansMlContext>()
                .TrainRecommenderAsync(
                    Generate(items, users),
                    click => click.User,
                    click => click.Item,
                    "shop",
                    new()
                    {
                        Time = click => click.Time,
                        Topic = "clicks",
                        Repeats = false,
                        TrackOutcomes = false,
                    },
                    none
                );

            var random = new Random(2);
            while ((await Console.In.ReadLineAsync(none))?.Split(' ') is [var count, var callers])
            {
                string[] asked =
                [
                    .. Enumerable.Range(0, Parse(count)).Select(_ => $"u{random.Next(users)}"),
                ];
                Console.WriteLine(
                    JsonSerializer.Serialize(
                        await MeasureAsync(recommender, asked, Parse(callers), database)
                    )
                );
            }
        }
        finally
        {
            await host.StopAsync(none);
            folder.Delete(recursive: true);
        }
    }

    private static IHost CreateHost(string? connection, DirectoryInfo folder)
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Configuration["OrleansMl:Reports:Automatic"] = "false";
        builder.UseOrleans(silo =>
        {
            silo.UseLocalhostClustering(BenchDatabase.FreePort(), BenchDatabase.FreePort());
            silo.Configure<SiloMessagingOptions>(messaging =>
                messaging.ResponseTimeout = TimeSpan.FromMinutes(2)
            );
            silo.AddOrleansMl(ml =>
            {
                ml.ConnectionString = connection;
                ml.DataDirectory = folder.FullName;
            });
        });
        return builder.Build();
    }

    /// <param name="callers">The number of concurrent calls, which share their queries for the topic's newest events.</param>
    private static async Task<TypedCost> MeasureAsync(
        IRecommender<string, string> recommender,
        string[] users,
        int callers,
        BenchDatabase database
    )
    {
        var compiled = JitInfo.GetCompilationTime();
        var server = database.ServerProcessorTime;
        var own = Environment.CpuUsage.TotalTime;
        await Task.WhenAll(
            users
                .Chunk((users.Length + callers - 1) / callers)
                .Select(share => Task.Run(() => CallAsync(recommender, share)))
        );

        return new(
            (Environment.CpuUsage.TotalTime - own).TotalMicroseconds / users.Length,
            (database.ServerProcessorTime - server).TotalMicroseconds / users.Length,
            (JitInfo.GetCompilationTime() - compiled).TotalMicroseconds / users.Length
        );
    }

    private static async Task CallAsync(IRecommender<string, string> recommender, string[] users)
    {
        foreach (var user in users)
        {
            var list = await recommender.RecommendAsync(
                user,
                cancellationToken: CancellationToken.None
            );
            if (list is not { Items.Count: Top, Events: EventsPerUser })
                throw new InvalidOperationException(
                    $"{user} got {list.Items.Count} items from {list.Events} events."
                );
        }
    }

    private static IEnumerable<Click> Generate(int items, int users)
    {
        var random = new Random(1);
        var start = new DateTime(2026, 1, 1, 0, 0, 0, DateTimeKind.Utc);
        for (var user = 0; user < users; user++)
        {
            // Each user begins with a share of the catalog, so that every item occurs.
            var first = (int)((long)user * items / users);
            HashSet<int> taken =
            [
                .. Enumerable
                    .Range(first, Math.Min(EventsPerUser, (items + users - 1) / users))
                    .Select(item => item % items),
            ];
            while (taken.Count < EventsPerUser)
                taken.Add((first + random.Next(Taste)) % items);

            foreach (var item in taken)
                yield return new(
                    $"u{user}",
                    $"sku-{item}",
                    start.AddSeconds(random.Next(8_640_000))
                );
        }
    }

    private sealed record Click(string User, string Item, DateTime Time);
}
