using System.Text.Json;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Contracts.Operations;
using OrleansMl.Core.Operations;
using OrleansMl.Core.Security;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Configuration;
using OrleansMl.Federated.Evaluations;
using OrleansMl.Federated.Jobs;
using OrleansMl.Federated.Selection;
using OrleansMl.Federated.Submission;

namespace OrleansMl.Federated.Tests.Jobs;

public sealed class RoundStateMachineTests
{
    private ScriptedJobHost _host = new(JobWorld.Spec("job", spec => spec with { Stop = new()
                {
                    Rounds = 2,
                    FailedRounds = 2,
                    FailWithoutDevices = true,
                } }));

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private int Round => _host.State.Round!.Round;

    [Fact]
    public async Task Every_step_is_written_before_its_side_effects()
    {
        await PrepareAsync();
        Assert.Equal(["prepare", "write Running 1 Open", "offer 1"], _host.TakeEffects());

        await FillAsync();
        Assert.Equal(["withdraw", "write Running 1 Sealing", "seal"], _host.TakeEffects());

        await SealAsync(updates: 3);
        Assert.Equal(["write Running 1 Combining", "combine"], _host.TakeEffects());

        await CombineAsync();
        Assert.Equal(["write Running 2 Open", "offer 2"], _host.TakeEffects());

        await FillAsync();
        await SealAsync(updates: 3);
        _host.TakeEffects();
        await CombineAsync();
        Assert.Equal(
            ["write Running 2 Registering", "register", "write Succeeded 2 Done", "release"],
            _host.TakeEffects().Except(["stop"])
        );
        Assert.Equal("fashion@2", $"{_host.State.Version}");
    }

    [Fact]
    public async Task A_step_whose_write_failed_starts_only_after_a_later_write()
    {
        await PrepareAsync();
        _host.IsStorageDown = true;
        await FillAsync();
        Assert.DoesNotContain("seal", _host.TakeEffects());

        _host.IsStorageDown = false;
        await _host.Machine.AdvanceAsync(Token);
        Assert.Equal(["withdraw", "write Running 1 Sealing", "seal"], _host.TakeEffects());
    }

    [Fact]
    public async Task An_unacknowledged_step_is_repeated_after_a_delay_or_a_restart()
    {
        await PrepareAsync();
        await FillAsync();
        await SealAsync(updates: 3);
        _host.TakeEffects();

        await _host.Machine.AdvanceAsync(Token);
        Assert.Empty(_host.TakeEffects());

        _host.Time.Advance(StepAttempts.RetryInterval);
        await _host.Machine.AdvanceAsync(Token);
        Assert.Equal(["combine"], _host.TakeEffects());

        _host.Restart();
        await _host.Machine.AdvanceAsync(Token);
        Assert.Equal(["combine"], _host.TakeEffects());
    }

    [Fact]
    public async Task Results_of_another_round_or_phase_are_ignored()
    {
        await PrepareAsync();
        await FillAsync();
        _host.TakeEffects();

        await CombineAsync();
        await _host.Machine.SealedAsync(2, new() { Leaf = 0, Updates = 3 }, Token);
        await _host.Machine.FailedAsync(1, "late", mayRetry: false, Token);

        Assert.Empty(_host.TakeEffects());
    }

    [Fact]
    public async Task Overdue_rounds_below_the_quorum_fail_until_the_job_does()
    {
        await PrepareAsync();
        for (var round = 1; round <= 2; round++)
        {
            Assert.Equal((FederatedJobPhase.Running, round), (_host.State.Phase, Round));
            _host.Time.SetUtcNow(_host.State.Round!.Deadline);
            await _host.Machine.AdvanceAsync(Token);
            await SealAsync(updates: 1);
        }

        Assert.Equal(FederatedJobPhase.Failed, _host.State.Phase);
        Assert.StartsWith(
            "2 consecutive rounds failed. Last error: only 1 of the 2",
            _host.State.Error,
            StringComparison.Ordinal
        );
        Assert.DoesNotContain("combine", _host.TakeEffects());
    }

    [Fact]
    public async Task A_stored_cancellation_ends_the_job_and_registers_its_last_weights()
    {
        await PrepareAsync();
        await FillAsync();
        await SealAsync(updates: 3);
        await CombineAsync();
        await _host.CommitAsync(_host.State with { CancelRequested = true });
        _host.Restart();

        await _host.Machine.AdvanceAsync(Token);
        Assert.Equal(
            ["abandon", "withdraw", "write Cancelled 2 Failed", "combine", "release"],
            _host.TakeEffects()
        );

        await _host.Machine.CombinedAsync(2, _host.State.Newest!, Token);
        await _host.Machine.AdvanceAsync(Token);
        Assert.Equal(["register", "write Cancelled 2 Failed", "stop"], _host.TakeEffects());
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task A_rollback_of_the_database_pauses_a_private_job_once(
        bool isPrivate,
        bool restarts
    )
    {
        var privacy = new PrivacySpec
        {
            Type = PrivacyKind.Central,
            Epsilon = 12,
            Delta = 1e-5,
            Noise = 2,
        };
        _host = new(_host.State.Spec! with { Privacy = isPrivate ? privacy : null });
        await PrepareAsync();
        var rollback = new DatabaseRollback { To = _host.Time.GetUtcNow(), Description = "Lost." };
        var summary = JsonSerializer.Serialize(rollback, ContractsJson.Options);
        await _host.Catalog.UpsertAsync(
            new(CatalogKinds.Database, DatabaseRollbacks.Key, "", rollback.To, summary),
            Token
        );

        if (restarts)
            _host.Restart();
        else
            _host.Links.Rollback = rollback;
        await _host.Machine.AdvanceAsync(Token);

        var job = _host.Machine.CreateSnapshot();
        Assert.Equal(isPrivate ? FederatedJobPhase.Paused : FederatedJobPhase.Running, job.Phase);
        Assert.Equal(isPrivate ? RoundPhase.Failed : RoundPhase.Open, job.RoundPhase);
        Assert.Equal(isPrivate, job.Notes?.Any(note => note.Contains("omits any rounds")) is true);

        await _host.CommitAsync(
            _host.State with
            {
                Phase = FederatedJobPhase.Running,
                OpenAt = null,
            }
        );
        _host.Restart();
        await _host.Machine.AdvanceAsync(Token);
        Assert.True(_host.State.IsIn(RoundPhase.Open));
    }

    [Fact]
    public async Task Label_sets_that_appear_during_a_round_are_stored_and_offered()
    {
        await StartAsync("cohort: {size: 3, labels: {app: ['2']}}");
        var matching = await EnrolAsync(1, "2");
        await EnrolAsync(2, "1");

        await PassAsync(StepAttempts.RetryInterval);
        Assert.Equal([matching.LabelSet], _host.Offer!.LabelSets);
        Assert.Equal([matching.LabelSet], _host.State.LabelSets);
    }

    [Fact]
    public async Task A_job_that_lacks_devices_names_the_cause_and_the_remedy()
    {
        await StartAsync("cohort: {size: 2, deadline_seconds: 60}");
        await EnrolAsync(1);
        await PassAsync(TimeSpan.FromMinutes(1));
        Assert.Contains(
            "a round needs 2, and 1 can take part",
            _host.Machine.CreateSnapshot().Error
        );

        await EnrolAsync(2);
        await PassAsync(TimeSpan.FromMinutes(1));
        Assert.StartsWith(
            "The job is waiting for more devices",
            _host.Machine.CreateSnapshot().Error
        );
        Assert.Contains("oml federated-job update job", _host.Machine.CreateSnapshot().Error);

        _host.Machine.Progress.DeviceReports.Take(
            "silo",
            new() { Declined = new Dictionary<string, int> { ["memory"] = 2 } }
        );
        Assert.Contains("devices that can finish its task", _host.Machine.CreateSnapshot().Error);
    }

    [Theory]
    [InlineData(80, true)]
    [InlineData(250, false)]
    public async Task All_devices_evaluate_once_a_few_held_out_ones_have_missed_their_quorum(
        int devices,
        bool admitsAll
    )
    {
        _host = new(Parse("evaluation: {source: devices}"));
        for (byte device = 1; device <= devices; device++)
            await EnrolAsync(device);
        await PrepareAsync();
        var trained = _host.State.Round!;
        var state = _host.State with
        {
            IsEvaluationDue = true,
            Round = trained with { Group = trained.Group! with { IsHeldOut = true } },
        };
        var draws = new CohortDraws(_host.Devices, ProjectTable.Empty);

        Assert.NotNull(await HeldOutRound.FindAsync(draws, state, null, hasFailed: false, Token));
        Assert.Equal(
            admitsAll,
            await HeldOutRound.FindAsync(draws, state, null, hasFailed: true, Token) is null
        );
    }

    [Fact]
    public void The_extra_devices_of_a_masked_round_sit_out_too()
    {
        var spec = Parse("cohort: {size: 10, sit_out_rounds: 2}") with { Secure = new() };

        Assert.Contains("at least 34 eligible devices", DeviceShortage.Predict(spec, 33));
        Assert.Null(DeviceShortage.Predict(spec with { Secure = null }, 33));
    }

    [Theory]
    [InlineData("arrival")]
    [InlineData("sample")]
    public async Task A_job_whose_devices_all_sit_out_says_so_and_continues_with_a_shorter_pause(
        string selection
    )
    {
        _host = new(Parse($"cohort: {{size: 2, selection: {selection}, sit_out_rounds: 2}}"));
        for (byte device = 1; device <= 4; device++)
            await EnrolAsync(device);
        await _host.CommitAsync(
            _host.State with
            {
                Earlier = [DeviceNumbers.Pack([3, 4]), DeviceNumbers.Pack([1, 2])],
            }
        );
        await PrepareAsync();

        var job = _host.Machine.CreateSnapshot();
        Assert.Contains("lower cohort.sit_out_rounds to 1", job.Error);
        Assert.Contains("at least 6 eligible devices", job.Notes![^1]);

        await _host.CommitAsync(_host.State with { NextSpec = WithPause(job.Spec, 1) });
        await PassAsync(job.Spec.Cohort.Deadline);
        await SealAsync(updates: 0);
        Assert.True(_host.State.IsIn(RoundPhase.Open));
        Assert.Equal([3, 4], DeviceNumbers.Unpack(_host.State.Earlier.Single().Span));
    }

    [Theory]
    [InlineData("size: 20}", 12, 10)]
    [InlineData("size: 20}\nsecure: {enabled: true}", 12, 10)]
    [InlineData("size: 20, selection: sample}", 12, 10)]
    [InlineData("size: 20}\nstrategy: {type: fedbuff}", 12, 10)]
    [InlineData("size: 20}", 7, null)]
    [InlineData("size: 20, quorum: 16}", 12, null)]
    [InlineData("size: 20}\naggregation: {rule: median}", 12, null)]
    [InlineData("size: 20}\nprivacy: {type: central, epsilon: 8, noise: 10, clip: 1}", 12, null)]
    public async Task After_devices_have_fallen_silent_a_job_continues_with_the_others_or_names_the_remedy(
        string cohort,
        int left,
        int? quorum
    )
    {
        _host = new(Parse($"cohort: {{{cohort}"));
        for (byte device = 1; device <= 24; device++)
            await EnrolAsync(device);
        await PrepareAsync();

        for (var day = 1; day <= 3; day++)
        {
            Assert.Equal(16, _host.State.Round!.Quorum);
            await _host.Devices.ReportAsync(
                [
                    .. Enumerable
                        .Range(1, left)
                        .Select(device => new DeviceReport { Device = device }),
                ],
                Token
            );
            await PassAsync(TimeSpan.FromDays(1));
            await SealAsync(updates: 0);
        }
        await PassAsync(TimeSpan.FromHours(1));
        await SealAsync(updates: 0);

        var job = _host.Machine.CreateSnapshot();
        Assert.Equal(quorum ?? 16, _host.State.Round!.Quorum);
        if (quorum is null)
            Assert.Contains(
                $"{24 - left} others have been silent for days. Enrol more devices, or lower cohort.quorum with 'oml",
                job.Error
            );
        else
            Assert.Contains($"aimed for {left} updates with a quorum of {quorum}", job.Notes![^1]);
    }

    [Fact]
    public async Task Under_ftrl_a_shorter_pause_costs_rounds_and_a_longer_one_is_rejected()
    {
        var spec = FederatedPlanner.FindNoise(
            Parse(
                "cohort: {sit_out_rounds: 3}\nprivacy: {type: central, mechanism: ftrl, epsilon: 8}"
            )
        );
        FederatedJobState After(int rounds) =>
            new()
            {
                Spec = spec,
                Succeeded = rounds,
                Privacy = FederatedPlanner.ComputePrivacySpent(spec, null, rounds),
            };
        var shorter = WithPause(spec, 2);

        FederatedSpecs.CheckChange(After(3), shorter);
        Assert.InRange(
            await RoundAccounting.CountAffordableAsync(After(3) with { Spec = shorter }, Token),
            4,
            9
        );
        Assert.Throws<InvalidInputException>(() =>
            FederatedSpecs.CheckChange(After(3), WithPause(spec, 4))
        );
        await Assert.ThrowsAsync<InvalidInputException>(() =>
            RoundAccounting.CheckShorterPauseAsync(After(9), shorter, Token)
        );
    }

    [Fact]
    public async Task A_job_keeps_the_verdict_on_its_version()
    {
        _host = new(
            _host.State.Spec! with
            {
                Stop = new() { Rounds = 1 },
                Promotion = new() { Alias = "champion" },
            }
        );
        await PrepareAsync();
        await FillAsync();
        await SealAsync(updates: 3);
        await CombineAsync();

        Assert.Equal("fashion@2 is worse", _host.Machine.CreateSnapshot().Promotion!.Reason);
    }

    private static FederatedSpec Parse(string keys) =>
        FederatedDocument
            .Parse($"name: job\nmodel: {{start: fashion}}\nstop: {{rounds: 12}}\n{keys}")
            .Resolve(new("fashion", 1), null, "");

    private static FederatedSpec WithPause(FederatedSpec spec, int rounds) =>
        spec with
        {
            Cohort = spec.Cohort with { SitOutRounds = rounds },
        };

    private Task StartAsync(string keys)
    {
        _host = new(Parse(keys));
        return PrepareAsync();
    }

    private Task<DeviceRow> EnrolAsync(byte secret, string app = "1") =>
        _host.Devices.RegisterAsync(
            new[] { secret },
            new Dictionary<string, string> { ["app"] = app },
            Token
        );

    private Task PassAsync(TimeSpan time)
    {
        _host.Time.Advance(time);
        return _host.Machine.AdvanceAsync(Token);
    }

    private async Task PrepareAsync()
    {
        await _host.Machine.AdvanceAsync(Token);
        var model = new PreparedModel
        {
            Start = _host.State.Spec!.Model.Start!.Value,
            Base = ScriptedWork.Artifact("first weights"),
            BaseBytes = 100,
            Layout = ScriptedWork.Artifact("layout"),
            Model = ScriptedWork.Model,
            Elements = 2,
        };
        await _host.Machine.PreparedAsync(model, Token);
    }

    private Task FillAsync()
    {
        _host.Machine.Progress.Count(leaf: 0, accepted: 3);
        return _host.Machine.AdvanceAsync(Token);
    }

    private Task SealAsync(int updates) =>
        _host.Machine.SealedAsync(Round, new() { Leaf = 0, Updates = updates }, Token);

    private Task CombineAsync() =>
        _host.Machine.CombinedAsync(
            Round,
            new()
            {
                Updates = 3,
                Base = ScriptedWork.Artifact($"weights {Round}"),
                Onnx = ScriptedWork.Artifact($"onnx {Round}"),
            },
            Token
        );
}
