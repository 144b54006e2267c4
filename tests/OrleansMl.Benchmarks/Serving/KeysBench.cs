using System.Text;
using OrleansMl.Benchmarks.Operations;
using OrleansMl.Client;
using OrleansMl.Contracts.Serving.Learners;

namespace OrleansMl.Benchmarks.Serving;

/// <summary>
/// Measures a learner on one silo: learning beside River, a key's prediction beside a plain one, and the memory for a million keys.
/// <c>--only</c> is <c>learn</c>, <c>predict</c> or <c>memory</c>.
/// </summary>
internal sealed class KeysBench(
    BenchOptions options,
    BenchSilo silo,
    OrleansMlClient client,
    CancellationToken cancellationToken
)
{
    private const string Model = "keyed";
    private const int Callers = 8;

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
        await using var silo = await BenchSilo.StartAsync(BenchSilo.AllRoles, cancellationToken);
        using var client = new OrleansMlClient(silo.Url.ToString());
        var bench = new KeysBench(options, silo, client, cancellationToken);
        await bench.TrainAsync();

        return new BenchReport(
            BenchReport.DescribeMachine(),
            [
                .. options.Only is null or "learn" ? await bench.LearnAsync() : [],
                .. options.Only is null or "predict" ? await bench.PredictAsync() : [],
                .. options.Only is null or "memory" ? await bench.HoldAsync() : [],
            ]
        );
    }

    private async Task TrainAsync()
    {
        var (rows, run) = (
            Path.Combine(silo.Folder, "keyed.csv"),
            Path.Combine(silo.Folder, "keyed.yaml")
        );
        new KeyEvents(2_000, keys: 2_000).WriteCsv(rows);
        await File.WriteAllTextAsync(
            run,
            $"{{ model: {Model}, dataset: {Model}, combiner: {{ type: concat, hidden: [] }}, input_features: [{KeyEvents.Columns}], output_features: [{{ name: y, type: number }}] }}",
            cancellationToken
        );
        await silo.OmlAsync(["dataset", "import", Model, rows], cancellationToken);
        await silo.OmlAsync(["train", run, "--follow"], cancellationToken);
    }

    private async Task<BenchRow[]> LearnAsync()
    {
        var keys = options.Scaled(30_000);
        var events = new KeyEvents(10 * keys, keys);
        var name =
            $"{events.Count:N0} events of {keys:N0} keys, from a topic to the last checkpoint";
        if (await PythonPeer.FindProblemAsync(options, ["river"], cancellationToken) is { } problem)
            return [BenchRow.Skipped(name, problem)];

        var file = Path.Combine(silo.Folder, "events.csv");
        events.WriteCsv(file);
        var publishing = await MeasureAsync(() => PublishAsync("learn", events));

        // The first round compiles code.
        await LearnAllAsync("learn");
        var (ours, peer, version) = (new List<double>(), new List<double>(), "");
        for (var round = 0; round < options.Rounds; round++)
        {
            await client.Topics.Group("learn", "keys").DeleteAsync(cancellationToken);
            ours.Add(events.Count / await MeasureAsync(() => LearnAllAsync("learn")));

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
                limit: 2
            ),
            BenchRow.Measured(
                "Publishing those events over HTTP",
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
        var (keyed, plain) = (new List<double>(), new List<double>());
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
                        PostAsync(
                            $"models/{Model}/predict",
                            requests,
                            _ => $"{{\"instances\":[{KeyEvents.Instance}]}}"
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

    private async Task CatchUpAsync(string topic)
    {
        var learner = client.Topics.Learner(topic, "keys");
        await learner.PutAsync(Spec, cancellationToken);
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

    // Pausing a learner stores its keys.
    private async Task LearnAllAsync(string topic)
    {
        await CatchUpAsync(topic);
        var group = client.Topics.Group(topic, "keys");
        await group.PauseAsync(cancellationToken: cancellationToken);
        while ((await group.GetAsync(cancellationToken)).Lag > 0)
            await Task.Delay(
                TimeSpan.FromMilliseconds(200),
                TimeProvider.System,
                cancellationToken
            );
    }

    private Task PredictForKeysAsync(string topic, int requests, int keys) =>
        PostAsync(
            $"topics/{topic}/learners/keys/predict",
            requests,
            i => $"{{\"key\":\"{i * 7_919L % keys}\",\"instances\":[{KeyEvents.Instance}]}}"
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
        var before = silo.ProcessorTime;
        await work();
        return (silo.ProcessorTime - before).TotalSeconds;
    }
}
