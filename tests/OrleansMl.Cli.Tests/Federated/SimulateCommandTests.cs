using System.Text.Json;
using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Datasets;
using OrleansMl.Contracts.Federated;

namespace OrleansMl.Cli.Tests.Federated;

public sealed class SimulateCommandTests : IDisposable
{
    private const int Images = 60;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("oml-simulation-");
    private readonly CancellationTokenSource _interrupt =
        CancellationTokenSource.CreateLinkedTokenSource(Token);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public SimulateCommandTests()
    {
        var random = new Random(5);
        var classes = new byte[Images];
        var pixels = new byte[Images * 4];
        random.NextBytes(pixels);
        for (var i = 0; i < Images; i++)
            classes[i] = (byte)(pixels[4 * i] > 127 ? 1 : 0);
        Write("images", [0, 0, 8, 3, 0, 0, 0, Images, 0, 0, 0, 2, 0, 0, 0, 2, .. pixels]);
        Write("classes", [0, 0, 8, 1, 0, 0, 0, Images, .. classes]);
        Write("job.yaml", "name: phones"u8.ToArray());
    }

    [Fact]
    public async Task The_same_seed_gives_the_same_rounds()
    {
        await using var first = await FakeFederation.StartAsync();
        await using var second = await FakeFederation.StartAsync();
        await using var other = await FakeFederation.StartAsync();

        var run = await RunAsync(first, "pacing: skip\nseed: 4");
        await RunAsync(second, "pacing: skip\nseed: 4");
        await RunAsync(other, "pacing: skip\nseed: 5");

        Assert.Equal("", run.Error);
        Assert.Equal(0, run.Code);
        Assert.Contains("12 devices with 60 examples are participating in job phones", run.Out);
        Assert.Contains("9 updates accepted, 0 rejected, 0 never sent (dropouts)", run.Out);
        Assert.Equal(9, first.Updates.Count);
        Assert.Equal(first.Updates.Keys, second.Updates.Keys);
        Assert.Equal(first.Updates.Values, second.Updates.Values);
        Assert.NotEqual(first.Updates.Keys, other.Updates.Keys);
    }

    [Fact]
    public async Task An_attacker_sends_the_opposite_of_what_it_learned()
    {
        await using var honest = await FakeFederation.StartAsync();
        await using var attacked = await FakeFederation.StartAsync();

        await RunAsync(honest, "pacing: skip\nseed: 4");
        var run = await RunAsync(
            attacked,
            "pacing: skip\nseed: 4\nattack: { type: sign_flip, share: 1, factor: 2 }"
        );

        Assert.Contains("updates from attackers: 9 accepted, 0 rejected", run.Out);
        Assert.Equal(honest.Updates.Keys, attacked.Updates.Keys);
        foreach (var (trained, sent) in honest.Updates.Values.Zip(attacked.Updates.Values))
        {
            Assert.Contains(trained, value => Math.Abs(value) > 0.001);
            Assert.Equal(trained.Select(value => -2 * value), sent);
        }
    }

    [Fact]
    public async Task The_backdoor_success_rate_is_printed_at_the_end()
    {
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunAsync(
            federation,
            "pacing: skip\nattack: { type: backdoor, share: 0.5, target: 1, values: 1 }"
        );

        Assert.Equal("", run.Error);
        Assert.Matches(
            "backdoor success rate at the start of round 3: [0-9]+ % of the examples with the trigger",
            run.Out
        );
    }

    [Fact]
    public async Task A_backdoor_needs_a_class_that_the_model_knows()
    {
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunAsync(federation, "attack: { type: backdoor, target: 2 }");

        Assert.Equal(2, run.Code);
        Assert.Contains("attack.target: expected a class from 0 to 1, got 2.", run.Error);
    }

    [Fact]
    public async Task Devices_that_drop_out_are_counted_and_replaced()
    {
        await using var federation = await FakeFederation.StartAsync(admits: int.MaxValue);

        var run = await RunAsync(federation, "drop_out: 0.5");

        Assert.Equal(0, run.Code);
        Assert.Equal(9, federation.Updates.Count);
        Assert.DoesNotMatch(" 0 never sent", run.Out);
    }

    [Fact]
    public async Task A_device_that_skips_its_waits_does_not_check_in_twice_for_one_round()
    {
        // With 5 devices and 3 updates per round, some devices participate again in the second round.
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunAsync(federation, "pacing: skip\nseed: 4", devices: 5);

        Assert.Equal(0, run.Code);
        Assert.Equal(9, federation.Updates.Count);
        Assert.Equal(0, federation.AskedTwice);
        // The fake reports the default quorum without enforcing it.
        Assert.Contains("'devices' is 5, but the job's 'cohort.quorum' is 8", run.Error);
    }

    [Fact]
    public async Task The_results_of_an_ended_job_come_with_a_warning()
    {
        await using var federation = await FakeFederation.StartAsync();
        await RunAsync(federation, "seed: 4");

        var run = await RunAsync(federation, "partition: { type: shards }");

        Assert.Equal(0, run.Code);
        Assert.Contains("nothing was simulated", run.Error);
        Assert.DoesNotContain("participating", run.Out);
    }

    [Fact]
    public async Task An_interrupted_job_continues_with_a_warning()
    {
        await using var federation = await FakeFederation.StartAsync();
        var last = new RoundRecord { Round = 2, Phase = RoundPhase.Done };
        var job = federation.Job() with { LastRound = last };
        federation.Gateway.OnJson("POST", "/api/v1/federated/jobs", job);

        var run = await RunAsync(federation, "seed: 4");

        Assert.Contains("continues after round 2", run.Error);
    }

    [Fact]
    public async Task More_devices_than_examples_are_rejected_before_the_job_is_submitted()
    {
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunAsync(federation, "seed: 4", devices: Images + 1);

        Assert.EndsWith("must be between 1 and 60.", run.Error.TrimEnd());
        Assert.DoesNotContain(federation.Gateway.Requests, request => request.Method == "POST");
    }

    [Fact]
    public async Task Rows_of_a_dataset_that_are_true_or_false_are_classes()
    {
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunOnParcelsAsync(federation, "a, b, c, d");

        Assert.Equal("", run.Error);
        Assert.Equal(9, federation.Updates.Count);
    }

    [Fact]
    public async Task Rows_without_a_label_are_skipped_with_a_note()
    {
        await using var federation = await FakeFederation.StartAsync();

        var run = await RunOnParcelsAsync(federation, "a, b, c, d", unlabeled: 7);

        Assert.Equal(0, run.Code);
        Assert.Contains("skipped 7 row(s) of parcels@1 without a value for 'late'", run.Error);
        Assert.Contains("12 devices with 53 examples", run.Out);
    }

    [Fact]
    public async Task Input_columns_are_matched_to_the_model_by_name()
    {
        await using var ordered = await FakeFederation.StartAsync();
        await using var shuffled = await FakeFederation.StartAsync();

        await RunOnParcelsAsync(ordered, "a, b, c, d");
        var run = await RunOnParcelsAsync(shuffled, "c, a, d, b");

        Assert.Equal((0, ""), (run.Code, run.Error));
        Assert.Equal(ordered.Updates.Values, shuffled.Updates.Values);
    }

    [Fact]
    public async Task A_device_that_cannot_train_ends_the_simulation_with_the_reason()
    {
        await using var federation = await FakeFederation.StartAsync();
        Write("images", [0, 0, 8, 2, 0, 0, 0, Images, 0, 0, 0, 1, .. new byte[Images]]);

        var run = await RunAsync(federation, "seed: 4");

        Assert.Equal(2, run.Code);
        Assert.Contains("The examples have 1 values each, but the model expects 4.", run.Error);
        Assert.Contains("job 'phones' was cancelled", run.Error);
    }

    [Fact]
    public async Task An_interrupted_simulation_cancels_its_job()
    {
        await using var federation = await FakeFederation.StartAsync();
        federation.Gateway.On("POST", "/fl/v1/check-in", async (context, _) =>
        {
            await _interrupt.CancelAsync();
            // An empty response could reach a device before the interrupt does, and fail the simulation.
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, context.RequestAborted);
        });

        var run = await RunAsync(federation, "seed: 4");

        Assert.Equal(ExitCodes.Interrupted, run.Code);
        Assert.Contains("job 'phones' was cancelled", run.Error);
        Assert.DoesNotContain("continues", run.Error);
    }

    [Fact]
    public async Task With_an_API_key_devices_register_with_a_token_for_the_jobs_project()
    {
        await using var federation = await FakeFederation.StartAsync();
        federation.Gateway.OnJson("POST", "/api/v1/federated/enrolments", new { token = "omle_1" });
        Write(
            "job.yaml",
            "{ name: shop.phones, model: { start: a }, stop: { rounds: 3 } }"u8.ToArray()
        );

        var run = await RunAsync(federation, "seed: 4", options: ["--api-key", "key"]);

        Assert.Equal((0, ""), (run.Code, run.Error));
        Assert.Contains("\"project\":\"shop\"", federation.Gateway.Requests.First().Text);
        Assert.Equal(
            "Bearer omle_1",
            federation.Gateway.Requests.First(r => r.Path == "/fl/v1/devices").Headers[
                "Authorization"
            ]
        );
    }

    public void Dispose()
    {
        _interrupt.Dispose();
        _folder.Delete(recursive: true);
    }

    private void Write(string name, byte[] content) =>
        File.WriteAllBytes(Path.Combine(_folder.FullName, name), content);

    private static List<DatasetPreviewRow> Parcels(int unlabeled) =>
        [
            .. Enumerable
                .Range(0, Images)
                .Select(i => new DatasetPreviewRow
                {
                    Split = "train",
                    Values = new Dictionary<string, JsonElement>
                    {
                        ["a"] = JsonSerializer.SerializeToElement(i),
                        ["b"] = JsonSerializer.SerializeToElement(i % 2),
                        ["c"] = JsonSerializer.SerializeToElement(i % 3),
                        ["d"] = JsonSerializer.SerializeToElement(i % 5),
                        ["late"] = JsonSerializer.SerializeToElement<bool?>(
                            i < unlabeled ? null : i % 2 == 0
                        ),
                    },
                }),
        ];

    private Task<CliRun> RunOnParcelsAsync(
        FakeFederation federation,
        string inputs,
        int unlabeled = 0
    )
    {
        var dataset = new DatasetVersionId("parcels", 1);
        federation
            .Gateway.OnJson(
                "GET",
                "/api/v1/datasets/parcels/versions/latest",
                new DatasetManifest
                {
                    Id = dataset,
                    Schema =
                    [
                        .. "abcd".Select(name => new DatasetColumn
                        {
                            Name = $"{name}",
                            Kind = ColumnKind.Integer,
                        }),
                        new DatasetColumn
                        {
                            Name = "late",
                            Kind = ColumnKind.Boolean,
                            TruthWords = ["no", "yes"],
                        },
                    ],
                    Shards = [],
                    Splits = new SplitPolicy(),
                    Statistics = [],
                    Rows = Images,
                    Bytes = 1,
                }
            )
            .On("GET", "/api/v1/datasets/parcels/versions/1/rows", (context, count) =>
                FakeGateway.Json(
                    context,
                    new DatasetPreview
                    {
                        Dataset = dataset,
                        Rows = count == 1 ? Parcels(unlabeled) : [],
                    }
                )
            );

        return RunAsync(
            federation,
            "pacing: skip\nseed: 4",
            data: $"{{ type: dataset, name: parcels, inputs: [{inputs}], target: late }}"
        );
    }

    private async Task<CliRun> RunAsync(
        FakeFederation federation,
        string more,
        int devices = 12,
        string data = "{ type: files, images: images, classes: classes }",
        string[]? options = null
    )
    {
        var config = Path.Combine(_folder.FullName, "simulation.yaml");
        await File.WriteAllTextAsync(
            config,
            $"""
            job: job.yaml
            data: {data}
            devices: {devices}
            {more}
            """,
            Token
        );
        return await CliRun.Of(
            federation.Gateway,
            "",
            false,
            _interrupt.Token,
            ["federated-job", "simulate", config, .. options ?? []]
        );
    }
}
