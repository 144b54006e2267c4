using OrleansMl.Client.Tests;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Models;
using OrleansMl.Contracts.Training;

namespace OrleansMl.Cli.Tests.Federated;

public sealed class FlCommandTests
{
    private const string Root = "/api/v1/federated/jobs";

    private static readonly DateTimeOffset Noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_job_is_updated_and_forgetting_a_device_prints_the_warning()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway
            .OnJson("PUT", $"{Root}/phones", Job(FederatedJobPhase.Running, 2))
            .OnJson("POST", "/api/v1/federated/devices/7/forget", new { Warning = "Too late." });

        var update = await CliRun.Of(
            gateway,
            "name: phones",
            false,
            Token,
            "federated-job",
            "update",
            "phones",
            "-"
        );
        var forget = await CliRun.Of(gateway, "", false, Token, "federated-job", "forget", "7");

        Assert.Equal((0, "name: phones"), (update.Code, gateway.Requests.First().Text));
        Assert.Equal((0, "device 7 is forgotten\nwarning: Too late.\n"), (forget.Code, forget.Out));
    }

    [Fact]
    public async Task A_submitted_job_is_followed_round_by_round_to_its_end()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway
            .OnJson("POST", Root, Job(FederatedJobPhase.Preparing, 1), 202)
            .On("GET", $"{Root}/phones", (context, count) => FakeGateway.Json(
                    context,
                    count switch
                    {
                        1 => Job(FederatedJobPhase.Preparing, 1),
                        2 => Job(FederatedJobPhase.Running, 2),
                        // Unchanged, as after a long poll without an event.
                        3 => Job(FederatedJobPhase.Running, 2),
                        4 => Job(FederatedJobPhase.Running, 3, Round(1, 0.5)),
                        // Two rounds since the last poll.
                        _ => Job(FederatedJobPhase.Succeeded, 9, Round(3, 0.75)) with
                        {
                            Version = new ModelVersionId("fashion", 4),
                            SucceededRounds = 2,
                            Error = "The budget is exhausted.",
                        },
                    }
                ))
            .OnJson("GET", $"{Root}/phones/rounds", new[] { Failed(2), Round(3, 0.75) });

        var run = await CliRun.Of(
            gateway,
            "name: phones",
            false,
            Token,
            "federated-job",
            "create",
            "-",
            "-f"
        );

        Assert.Equal("", run.Error);
        Assert.Equal(0, run.Code);
        Assert.Equal(
            [
                "preparing",
                "running",
                "round 1: 10 updates in 2.5 s, accuracy 0.5, on devices loss 0.25",
                "round 2 failed: 3 updates of 8",
                "round 3: 10 updates in 2.5 s, accuracy 0.75, on devices loss 0.25",
                "job phones succeeded after 2 rounds: model fashion@4",
                "stop reason: The budget is exhausted.",
            ],
            run.Out.Split('\n').Take(7)
        );
        Assert.Equal("name: phones", gateway.Requests.First().Text);
        Assert.Equal(
            ["", "?wait=1", "?wait=2", "?wait=2", "?wait=3"],
            gateway.Requests.Where(r => r.Path == $"{Root}/phones").Select(r => r.Query)
        );
        Assert.Equal("?from=2&limit=1000", gateway.Requests.Last().Query);
    }

    [Fact]
    public async Task A_job_that_fails_exits_1_with_its_error()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "GET",
            $"{Root}/phones",
            Job(FederatedJobPhase.Failed, 5) with
            {
                Error = "10 rounds failed in a row",
            }
        );

        var run = await CliRun.Of(gateway, "federated-job", "watch", "phones");

        Assert.Equal(1, run.Code);
        Assert.Equal("job phones failed: 10 rounds failed in a row\n", run.Error);
    }

    [Fact]
    public async Task A_watch_with_json_writes_each_change()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.On("GET", $"{Root}/phones", (context, count) =>
            FakeGateway.Json(
                context,
                Job(count == 1 ? FederatedJobPhase.Running : FederatedJobPhase.Succeeded, count)
            )
        );

        var run = await CliRun.Of(gateway, "federated-job", "watch", "phones", "--json");

        Assert.Equal(
            ["running", "succeeded"],
            run.Out.TrimEnd()
                .Split('\n')
                .Select(line =>
                    System.Text.Json.JsonElement.Parse(line).GetProperty("phase").GetString()
                )
        );
    }

    [Theory]
    [InlineData("pause", "job phones is running, pause requested\n")]
    [InlineData("resume", "job phones is running\n")]
    [InlineData("cancel", "job phones was cancelled\n")]
    public async Task A_command_prints_its_effect(string verb, string told)
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "POST",
            $"{Root}/phones/{verb}",
            Job(verb == "cancel" ? FederatedJobPhase.Cancelled : FederatedJobPhase.Running, 3) with
            {
                PauseRequested = verb == "pause",
            }
        );

        var run = await CliRun.Of(gateway, "federated-job", verb, "phones");

        Assert.Equal((0, told), (run.Code, run.Out));
    }

    [Theory]
    [InlineData(FederatedJobPhase.Succeeded)]
    [InlineData(FederatedJobPhase.Failed)]
    public async Task A_job_that_had_ended_was_not_cancelled(FederatedJobPhase phase)
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson("POST", $"{Root}/phones/cancel", Job(phase, 3));

        var run = await CliRun.Of(gateway, "federated-job", "cancel", "phones");

        Assert.Equal(4, run.Code);
        Assert.Equal(
            $"error: job phones cannot be cancelled: it has {phase.ToString().ToLowerInvariant()}.\n",
            run.Error
        );
    }

    [Fact]
    public async Task A_job_is_shown_with_its_round_and_its_budget()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway.OnJson(
            "GET",
            $"{Root}/phones",
            Job(FederatedJobPhase.Running, 7, Round(4, 0.8125)) with
            {
                Round = 5,
                RoundPhase = RoundPhase.Open,
                Accepted = 6,
                RoundDeadline = Noon,
                Privacy = new PrivacySpent { Epsilon = 1.25, Delta = 1e-6 },
                BytesDown = 3 << 20,
                BytesUp = 1 << 20,
                Error = "It waits for something.",
            }
        );

        var run = await CliRun.Of(gateway, "federated-job", "show", "phones");

        Assert.Contains("job phones: running\n", run.Out);
        Assert.Contains(
            "round 5/20 open: 6 of 10 updates, deadline 2026-05-01 12:00:00Z\n",
            run.Out
        );
        Assert.Contains("privacy: ε 1.25 spent at δ 1E-6\nIt waits for something.\n", run.Out);
        Assert.Matches("traffic: 3[^ ]* MiB down, 1[^ ]* MiB up\n", run.Out);
        Assert.Matches(@"metric +test\s+rows +10,000\s+accuracy +0.8125", run.Out);
    }

    [Fact]
    public async Task A_job_is_shown_with_its_verdict_confusion_matrix_and_histograms()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var round = Round(5, 0.5);
        var age = new FederatedColumn
        {
            Column = new()
            {
                Name = "age",
                Min = 0,
                Max = 90,
            },
            Counts = [32],
            Histogram =
            [
                .. ((int[])[0, 30, 2]).Select(
                    (count, i) =>
                        new FederatedBin
                        {
                            Min = 30 * i,
                            Max = 30 * (i + 1),
                            Count = count,
                        }
                ),
            ],
            Mean = 45,
        };
        gateway.OnJson(
            "GET",
            $"{Root}/phones",
            Job(FederatedJobPhase.Succeeded, 7, round) with
            {
                Promotion = new()
                {
                    Alias = "champion",
                    Promoted = false,
                    Reason = "it is worse",
                },
                Evaluation = round.Result!.Evaluations[0] with
                {
                    Labels = ["no", "yes"],
                    ConfusionMatrix =
                    [
                        [7, 3],
                        [2, 5],
                    ],
                },
                Statistics = new() { Examples = 32, Columns = [age] },
            }
        );

        var run = await CliRun.Of(gateway, "federated-job", "show", "phones");

        Assert.Contains("champion not moved: it is worse\n", run.Out);
        Assert.Matches(@"no +7 +3\s+yes +2 +5", run.Out);
        Assert.Matches(@"30 to 60 +30 +#{30}\s+60 to 90 +2 +##\s", run.Out);
    }

    [Fact]
    public async Task A_poisson_job_is_shown_with_its_rate_and_its_successful_rounds()
    {
        await using var gateway = await FakeGateway.StartAsync();
        var job = Job(FederatedJobPhase.Paused, 7, Round(5, 0.5));
        var cohort = new CohortSpec { Selection = CohortSelection.Poisson, Rate = 0.3 };
        gateway.OnJson(
            "GET",
            $"{Root}/phones",
            job with
            {
                Spec = job.Spec with { Cohort = cohort },
                Round = 5,
                RoundPhase = RoundPhase.Done,
                SucceededRounds = 4,
                Accepted = 34,
            }
        );

        var run = await CliRun.Of(gateway, "federated-job", "show", "phones");

        Assert.Contains("fedavg with Poisson sampling at rate 0.3\n", run.Out);
        Assert.Contains("round 5 done (4/20 succeeded): 34 updates (quorum 8)\n", run.Out);
        Assert.DoesNotContain("ended", run.Out);
    }

    [Theory]
    [InlineData("show")]
    [InlineData("watch")]
    public async Task Charged_failed_rounds_get_a_note_about_epsilon(string verb)
    {
        await using var gateway = await FakeGateway.StartAsync();
        var job = Job(FederatedJobPhase.Succeeded, 7) with { SucceededRounds = 1 };
        var charge = new PrivacyCharge
        {
            Noise = 2,
            Rate = 1,
            Rounds = 7,
        };
        var spent = new PrivacySpent
        {
            Epsilon = 7,
            Delta = 1e-6,
            Charges = [charge],
        };
        gateway.OnJson("GET", $"{Root}/phones", job with { Privacy = spent });

        var run = await CliRun.Of(gateway, "federated-job", verb, "phones");

        Assert.StartsWith("note: 6 of the job's rounds failed and used privacy budget", run.Error);
    }

    [Fact]
    public async Task Jobs_and_rounds_are_listed_in_tables()
    {
        await using var gateway = await FakeGateway.StartAsync();
        gateway
            .OnJson(
                "GET",
                Root,
                new
                {
                    items = new[]
                    {
                        new
                        {
                            key = "phones",
                            status = "running",
                            summary = new FederatedJobSummary
                            {
                                Name = "phones",
                                Model = "fashion",
                                Phase = FederatedJobPhase.Running,
                                Round = 5,
                                Rounds = 20,
                            },
                        },
                    },
                    offset = 0,
                    limit = 50,
                }
            )
            .OnJson("GET", $"{Root}/phones/rounds", new[] { Round(1, 0.5), Failed(2) });

        var jobs = await CliRun.Of(gateway, "federated-job", "list");
        var rounds = await CliRun.Of(gateway, "federated-job", "rounds", "phones", "--limit", "7");

        Assert.Matches("phones +running +5/20 +fashion", jobs.Out);
        Assert.Matches(
            "1 +10 +2 norm +task 14, sent 12, update 10 +2.5 +accuracy 0.5 +loss 0.25",
            rounds.Out
        );
        Assert.Matches("2 +3 +0 +2.5 +3 updates of 8", rounds.Out);
        Assert.Equal("?from=1&limit=7", gateway.Requests.Last().Query);
    }

    private static FederatedJobSnapshot Job(
        FederatedJobPhase phase,
        long revision,
        RoundRecord? last = null
    ) =>
        new()
        {
            Spec = new FederatedSpec
            {
                Config = "name: phones",
                Name = "phones",
                Model = new FederatedModel { RegisterAs = "fashion" },
                Strategy = new StrategySpec { Type = "fedavg" },
                Stop = new StoppingSpec { Rounds = 20 },
            },
            Phase = phase,
            Revision = revision,
            LastRound = last,
        };

    private static RoundRecord Failed(int round) =>
        Round(round, 0) with
        {
            Phase = RoundPhase.Failed,
            Accepted = 3,
            Refused = new Dictionary<string, int>(),
            Steps = new Dictionary<string, int>(),
            Result = null,
            Error = "3 updates of 8",
        };

    private static RoundRecord Round(int round, double accuracy) =>
        new()
        {
            Round = round,
            Phase = RoundPhase.Done,
            Accepted = 10,
            Refused = new Dictionary<string, int> { ["norm"] = 2 },
            Steps = new Dictionary<string, int>
            {
                [RoundSteps.Update] = 10,
                [RoundSteps.Sent] = 12,
                [RoundSteps.Task] = 14,
            },
            OpenedAt = Noon,
            EndedAt = Noon.AddSeconds(2.5),
            Result = new CombinedRound
            {
                Updates = 10,
                Base = OrleansMl.Contracts.Artifacts.ArtifactId.Of("base"u8),
                Evaluations =
                [
                    new Evaluation
                    {
                        Split = "test",
                        Examples = 10_000,
                        Metrics = new Dictionary<string, double> { ["accuracy"] = accuracy },
                    },
                ],
                DeviceMetrics = new Dictionary<string, double> { ["loss"] = 0.25 },
            },
        };
}
