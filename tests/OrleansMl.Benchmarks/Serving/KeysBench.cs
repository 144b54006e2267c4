using System.Text;
using OrleansMl.Benchmarks.Federated;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Learners;
using OrleansMl.Storage.Operations;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Measures a learner on one silo with PostgreSQL: learning beside River, a key's prediction beside a plain one, and the memory for a million keys.
/// <c>--only</c> is <c>learn</c>, <c>mixed</c>, <c>predict</c> or <c>memory</c>.
/// </summary>
internal sealed class KeysBench(
    BenchOptions options,
    BenchDatabase database,
    BenchSilo silo,
    OrleansMlClient client,
    CancellationToken cancellationToken
)
{
    private const string Model = "keyed";
    private const string MixedModel = "keyed-mixed";
    private const int Callers = 8;
    private const int TrainingRows = 2_000;
    private const int EventsPerKey = 10;
    private const int WarmUps = 4;
    private const double Goal = 1.2;

    private static readonly TimeSpan PauseTimeout = TimeSpan.FromMinutes(5);
    private static readonly LearnerSpec Spec = new()
    {
        Model = Model,
        Online = new() { PerKey = "key" },
    };

    public static async Task<BenchReport> RunAsync(
        BenchOptions options,
        CancellationToken cancellationToken
    )
    {
        await using var database = await BenchDatabase.StartAsync(
            DatabaseProvider.PostgreSql,
            cancellationToken
        );
        await using var silo = await BenchSilo.StartAsync(
            BenchSilo.AllRoles,
            cancellationToken,
            database.SiloArguments
        );
        using var client = new OrleansMlClient(silo.Url.ToString());
        var bench = new KeysBench(options, database, silo, client, cancellationToken);
        await bench.TrainAsync(Model, "combiner: { type: concat, hidden: [] }");

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                .. options.Only is null or "learn"
                    ? await bench.LearnAsync(Model, "10 numbers", options.Scaled(30_000))
                    : [],
                .. options.Only is null or "mixed" ? await bench.LearnMixedAsync() : [],
                .. options.Only is null or "predict" ? await bench.PredictAsync() : [],
                .. options.Only is null or "memory" ? await bench.HoldAsync() : [],
            ]
        );
    }

    private async Task TrainAsync(string model, string kind)
    {
        var rows = Path.Combine(silo.Folder, $"{model}.csv");
        var run = Path.Combine(silo.Folder, $"{model}.yaml");
        var events = new KeyEvents(TrainingRows, keys: TrainingRows, isMixed: model == MixedModel);
        events.WriteCsv(rows);
        await File.WriteAllTextAsync(
            run,
            $"{{ model: {model}, dataset: {model}, {kind}, input_features: [{events.Columns}], output_features: [{{ name: y, type: number }}] }}",
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", model, rows], cancellationToken);
        await silo.OmlAsync(["train", run, "--follow"], cancellationToken);
    }

    // These keys are larger, so fewer fit into the default memory.
    private async Task<BenchRow[]> LearnMixedAsync()
    {
        await TrainAsync(MixedModel, "model_type: trees");
        return await LearnAsync(MixedModel, "20 mixed columns", options.Scaled(10_000));
    }

    private async Task<BenchRow[]> LearnAsync(string model, string inputs, int keys)
    {
        var topic = $"learn-{model}";
        var events = new KeyEvents(EventsPerKey * keys, keys, isMixed: model == MixedModel);
        var name =
            $"{events.Count:N0} events of {keys:N0} keys with {inputs}, from a topic to the last checkpoint";
        if (await PythonPeer.FindProblemAsync(options, ["river"], cancellationToken) is { } problem)
            return [BenchRow.Skipped(name, problem)];

        var file = Path.Combine(silo.Folder, "events.csv");
        events.WriteCsv(file);
        var publishing = await MeasureAsync(() => PublishAsync(topic, events));

        // The JIT optimizes the code that runs once per batch or checkpoint only after some rounds.
        for (var round = 0; round < (options.IsSmokeTest ? 1 : WarmUps); round++)
            await MeasureRoundAsync(topic, model);

        List<double> ours = [];
        List<double> peer = [];
        var version = "";
        for (var round = 0; round < options.Rounds; round++)
        {
            ours.Add(events.Count / await MeasureRoundAsync(topic, model));

            var result = await PythonPeer.RunAsync(
                options,
                "keys_river.py",
                [file],
                cancellationToken
            );
            peer.Add(events.Count / result.GetProperty("seconds").GetDouble());
            version = result.GetProperty("version").GetString();
        }

        return
        [
            BenchRow.Against(
                $"{name}, beside River {version} in memory",
                "events/CPU s",
                ours,
                peer,
                largerIsBetter: true,
                limit: Goal
            ),
            BenchRow.Measured(
                $"Publishing the events with {inputs} over HTTP",
                "events/CPU s",
                events.Count / publishing
            ),
        ];
    }

    private async Task<BenchRow[]> PredictAsync()
    {
        const int Keys = 100;
        await PublishAsync("predict", new KeyEvents(20 * Keys, Keys));
        await CatchUpAsync("predict");

        var requests = options.Scaled(40_000, min: Callers);
        List<double> keyed = [];
        List<double> plain = [];
        for (var round = -1; round < options.Rounds; round++)
        {
            keyed.Add(
                1e6
                    / requests
                    * await MeasureAsync(() => PredictForKeysAsync("predict", requests, Keys))
            );
            plain.Add(
                1e6
                    / requests
                    * await MeasureAsync(() =>
                        PostAsync($"models/{Model}/predict", requests, _ =>
                            $"{{\"instances\":[{KeyEvents.Instance}]}}"
                        )
                    )
            );
        }

        return
        [
            BenchRow.Against(
                "An HTTP prediction for an active key, beside one without a key",
                "CPU µs",
                keyed[1..],
                plain[1..],
                largerIsBetter: false,
                limit: 1.5
            ),
        ];
    }

    private async Task<BenchRow[]> HoldAsync()
    {
        var keys = options.Scaled(1_000_000);
        var work = WorkAsync();
        var peak = 0L;
        while (!work.IsCompleted)
        {
            peak = Math.Max(peak, silo.ResidentBytes);
            await Task.WhenAny(
                work,
                Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System, cancellationToken)
            );
        }

        await work;
        return
        [
            BenchRow.AtMost(
                $"The silo's peak memory while it learns and serves {keys:N0} keys",
                "MiB",
                peak >> 20,
                1_024
            ),
        ];

        async Task WorkAsync()
        {
            await client.Topics.Learner("memory", "keys").PutAsync(Spec, cancellationToken);
            await PublishAsync("memory", new KeyEvents(keys, keys));
            await CatchUpAsync("memory");
            await PredictForKeysAsync("memory", Math.Max(Callers, keys / 10), keys);
        }
    }

    private async Task PublishAsync(string topic, KeyEvents events)
    {
        await client.Topics.PutAsync(topic, cancellationToken: cancellationToken);
        foreach (var batch in events.ToRequests().Chunk(1_000))
            await client.Topics.PublishAsync(topic, batch, cancellationToken);
    }

    private async Task CatchUpAsync(string topic, string model = Model)
    {
        var learner = client.Topics.Learner(topic, "keys");
        await learner.PutAsync(Spec with { Model = model }, cancellationToken);
        while (
            await learner.GetAsync(top: 0, cancellationToken)
                is ({ Lag: > 0 } or { Dead: > 0 })
                    and var status
        )
        {
            if (status.IsStalled || status.Dead > 0)
                throw new InvalidOperationException(
                    $"The learner has {status.Dead} dead letters. {string.Join(' ', status.Warnings)}"
                );
            await Task.Delay(
                TimeSpan.FromMilliseconds(500),
                TimeProvider.System,
                cancellationToken
            );
        }
    }

    // A learner that stayed would keep its share of the memory, and its dead rows would be vacuumed during the next round.
    private async Task<double> MeasureRoundAsync(string topic, string model)
    {
        var seconds = await MeasureAsync(() => LearnAllAsync(topic, model));
        await client.Topics.Group(topic, "keys").DeleteAsync(cancellationToken);
        await database.QueryAsync("VACUUM oml_learner_key", cancellationToken);
        return seconds;
    }

    // Pausing a learner stores its keys.
    private async Task LearnAllAsync(string topic, string model)
    {
        await CatchUpAsync(topic, model);
        var group = client.Topics.Group(topic, "keys");
        await group.PauseAsync(cancellationToken: cancellationToken);

        var time = TimeProvider.System;
        var paused = time.GetTimestamp();
        while ((await group.GetAsync(cancellationToken)).Lag > 0)
        {
            if (time.GetElapsedTime(paused) > PauseTimeout)
                throw new TimeoutException("The paused learner did not store its keys.");
            await Task.Delay(TimeSpan.FromMilliseconds(200), time, cancellationToken);
        }
    }

    private Task PredictForKeysAsync(string topic, int requests, int keys) =>
        PostAsync($"topics/{topic}/learners/keys/predict", requests, i =>
            $"{{\"key\":\"{i * 7_919L % keys}\",\"instances\":[{KeyEvents.Instance}]}}"
        );

    private async Task PostAsync(string path, int requests, Func<int, string> body)
    {
        using var http = new HttpClient();
        var url = new Uri(silo.Url, $"api/v1/{path}");
        await Parallel.ForAsync(
            0,
            requests,
            new ParallelOptions
            {
                MaxDegreeOfParallelism = Callers,
                CancellationToken = cancellationToken,
            },
            async (i, token) =>
            {
                using var content = new StringContent(body(i), Encoding.UTF8, "application/json");
                using var response = await http.PostAsync(url, content, token);
                response.EnsureSuccessStatusCode();
            }
        );
    }

    private async Task<double> MeasureAsync(Func<Task> work)
    {
        var before = silo.ProcessorTime + database.ServerProcessorTime;
        await work();
        return (silo.ProcessorTime + database.ServerProcessorTime - before).TotalSeconds;
    }
}
