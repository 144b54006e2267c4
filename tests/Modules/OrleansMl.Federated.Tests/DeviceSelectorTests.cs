using Microsoft.Extensions.Options;
using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Contracts.Federated;
using OrleansMl.Core.Serving.Traffic;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Core.Selection;
using OrleansMl.Federated.Selection;

namespace OrleansMl.Federated.Tests;

public sealed class DeviceSelectorTests
{
    private static readonly DateTimeOffset Start = new(2030, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private readonly FakeTimeProvider _time = new(Start);
    private readonly DeviceSelector _selector;
    private long _revision;

    public DeviceSelectorTests() =>
        _selector = new DeviceSelector(
            _time,
            new TrafficRandom(7),
            Options.Create(new DeviceOptions { MaxWaiting = 3 })
        );

    private static DeviceRequest Ask(
        long device,
        string? job = null,
        int labels = 1,
        DeviceCapabilities can = DeviceCapabilities.None
    ) => new(new DeviceClaims(device, labels, Start.AddDays(1)), job, can);

    private static TaskClaims Task(string job, int round, long device = 1) =>
        new(job, round, 1, device, Start.AddDays(1));

    private void Open(params IReadOnlyList<OfferShare> offers) =>
        _selector.Apply(new OfferBook { Revision = ++_revision, Offers = offers });

    private OfferShare Offer(
        string job,
        int round = 1,
        int share = 2,
        IReadOnlyList<int>? labels = null,
        IReadOnlyList<long>? members = null,
        int? oldest = null,
        Func<DevicePlan, DevicePlan>? plan = null
    )
    {
        var basic = new DevicePlan
        {
            Revision = 1,
            Model = new DevicePlanModel { Tensors = [] },
        };
        return new OfferShare
        {
            Share = share,
            Offer = new RoundOffer
            {
                LabelSets = labels,
                Members = members is null ? default : DeviceNumbers.Pack(members),
                Oldest = oldest ?? round,
                Population = 10,
                PeriodSeconds = 100,
                DeadlineSeconds = 600,
                Round = new RoundPlan
                {
                    Job = job,
                    Round = round,
                    Plan = plan?.Invoke(basic) ?? basic,
                    Base = ArtifactId.Of("base"u8),
                    BaseBytes = 4,
                    Layout = ArtifactId.Of("layout"u8),
                    Leaves = 1,
                    Size = share,
                    Target = share,
                    Quorum = 1,
                    OpenedAt = _time.GetUtcNow(),
                    Deadline = _time.GetUtcNow().AddSeconds(600),
                },
            },
        };
    }

    [Fact]
    public void A_device_that_sits_out_gets_no_work_until_the_round_that_it_may_join()
    {
        var first = Offer("phones", round: 2, share: 5);
        Open(first with { Offer = first.Offer with { Resting = DeviceNumbers.Pack([1, 7]) } });

        Assert.False(_selector.CheckIn(Ask(7)).IsAccepted);
        Assert.True(_selector.CheckIn(Ask(2)).IsAccepted);
        Open(Offer("phones", round: 3, share: 5));
        Assert.True(_selector.CheckIn(Ask(7)).IsAccepted);
    }

    [Fact]
    public void No_more_devices_get_a_task_than_the_silos_quota_allows()
    {
        Open(Offer("a", share: 2));

        Assert.Equal([true, true, false, false], Ask4());
        Assert.Equal(2, Assert.Single(_selector.Report()).Devices);
        // A larger share, of the same round.
        Open(Offer("a", share: 3));
        Assert.Equal([true, true, true, false], Ask4());

        IEnumerable<bool> Ask4() =>
            Enumerable.Range(1, 4).Select(i => _selector.CheckIn(Ask(i)).IsAccepted).ToList();
    }

    [Fact]
    public async Task Concurrent_check_ins_never_get_the_same_place()
    {
        Open(Offer("a", share: 100));

        var accepted = await System.Threading.Tasks.Task.WhenAll(
            Enumerable
                .Range(0, 4)
                .Select(thread =>
                    System.Threading.Tasks.Task.Run(
                        () =>
                            // Half of them are the same devices on each thread.
                            Enumerable
                                .Range(1, 200)
                                .Select(i => i % 2 == 0 ? i : i + (thread * 1000))
                                .Where(i => _selector.CheckIn(Ask(i)).IsAccepted)
                                .ToList(),
                        TestContext.Current.CancellationToken
                    )
                )
        );

        Assert.Equal(100, accepted.SelectMany(device => device).Distinct().Count());
        Assert.Equal(100, Assert.Single(_selector.Report()).Devices);
    }

    [Fact]
    public void Only_eligible_devices_get_work()
    {
        Open(
            Offer("labels", labels: [2, 3]),
            Offer("members", members: [5, 900]),
            Offer("secure", plan: plan => plan with { Update = new DeviceEncoding
                    {
                        Encoding = UpdateEncoding.Int8,
                    }, Control = true })
        );
        const DeviceCapabilities both = DeviceCapabilities.Int8 | DeviceCapabilities.Control;

        Assert.False(_selector.CheckIn(Ask(1)).IsAccepted);
        Assert.Equal("labels", _selector.CheckIn(Ask(1, labels: 3)).Round?.Job);
        Assert.Equal("members", _selector.CheckIn(Ask(900)).Round?.Job);
        Assert.False(_selector.CheckIn(Ask(1, can: DeviceCapabilities.Int8)).IsAccepted);
        Assert.Equal("secure", _selector.CheckIn(Ask(1, can: both)).Round?.Job);
        Assert.False(_selector.CheckIn(Ask(900, job: "labels")).IsAccepted);
    }

    [Fact]
    public void A_secure_round_in_active_mode_requires_devices_with_certified_keys()
    {
        Open(
            Offer("active", plan: plan =>
                plan with
                {
                    Secure = new SecureSpec { Mode = SecureMode.Active },
                }
            )
        );
        const DeviceCapabilities both = DeviceCapabilities.Secure | DeviceCapabilities.SecureActive;

        Assert.False(_selector.CheckIn(Ask(1, can: DeviceCapabilities.Secure)).IsAccepted);
        Assert.True(_selector.CheckIn(Ask(1, can: both)).IsAccepted);
    }

    [Theory]
    [InlineData(true, DeviceCapabilities.None, 100, "Conv", "capability graph")]
    [InlineData(true, DeviceCapabilities.Graph, 99, "Conv", "memory")]
    [InlineData(false, DeviceCapabilities.Graph, 100, "Mul", "operator Conv")]
    [InlineData(true, DeviceCapabilities.Graph, 100, "Conv", null)]
    [InlineData(false, DeviceCapabilities.None, 1, "Mul", null)]
    public void A_device_is_declined_if_it_lacks_what_the_training_graph_needs(
        bool isRequired,
        DeviceCapabilities capabilities,
        long memory,
        string available,
        string? lacking
    )
    {
        var graph = new DeviceGraph
        {
            Manifest = new DeviceFile { Sha256 = ArtifactId.Of("{}"u8), Bytes = 2 },
            DownloadBytes = 2,
            MemoryBytes = 100,
            Opset = 18,
            Operators = ["Add", "Conv"],
            Required = isRequired,
        };
        Open(Offer("graph", plan: plan => plan with { Model = plan.Model with { Graph = graph } }));

        var result = _selector.CheckIn(
            Ask(1, can: capabilities) with
            {
                MemoryBytes = memory,
                Operators = new HashSet<string> { "Add", available },
            }
        );

        Assert.Equal((lacking is null, lacking), (result.IsAccepted, result.Unmet?.Name));
        Assert.Equal(result.Unmet?.Message ?? "", result.Reason);
    }

    [Fact]
    public void A_sampled_device_always_gets_a_task()
    {
        Open(Offer("drawn", share: 0, members: [1, 2, 3]));

        Assert.All([1L, 2L, 3L], device => Assert.True(_selector.CheckIn(Ask(device)).IsAccepted));
        Assert.False(_selector.CheckIn(Ask(4)).IsAccepted);
    }

    [Fact]
    public void A_device_that_is_done_helps_another_job_or_waits_for_the_next_round()
    {
        Open(Offer("a"), Offer("b"));
        var first = _selector.CheckIn(Ask(1)).Round!.Job;
        var update = new AcceptedUpdate(ArtifactId.Of("update"u8), 1);

        _selector.Finish(Task(first, 1), update);
        var second = _selector.CheckIn(Ask(1)).Round!.Job;
        _selector.Finish(Task(second, 1), update);

        Assert.NotEqual(first, second);
        Assert.False(_selector.CheckIn(Ask(1)).IsAccepted);
        Assert.Equal(update, _selector.FindAcceptedUpdate(Task(first, 1)));
        Open(Offer("a", round: 2));
        Assert.True(_selector.CheckIn(Ask(1)).IsAccepted);
        Assert.Equal(update, _selector.FindAcceptedUpdate(Task(first, 1)));
    }

    [Fact]
    public void A_task_has_the_status_that_the_offers_state()
    {
        Assert.Equal(DeviceTaskStatus.Unknown, _selector.GetTaskStatus(Task("a", 1)));
        Open(Offer("a", round: 5), Offer("buffered", round: 5, oldest: 3));

        Assert.Equal(DeviceTaskStatus.Closed, _selector.GetTaskStatus(Task("a", 4)));
        Assert.Equal(DeviceTaskStatus.Open, _selector.GetTaskStatus(Task("a", 5)));
        Assert.Equal(DeviceTaskStatus.Unknown, _selector.GetTaskStatus(Task("a", 6)));
        Assert.Equal(DeviceTaskStatus.Outdated, _selector.GetTaskStatus(Task("buffered", 2)));
        Assert.Equal(DeviceTaskStatus.Open, _selector.GetTaskStatus(Task("buffered", 3)));
        Open();
        Assert.Equal(DeviceTaskStatus.Closed, _selector.GetTaskStatus(Task("a", 5)));
        Assert.Equal(DeviceTaskStatus.Unknown, _selector.GetTaskStatus(Task("buffered", 5)));
    }

    [Fact]
    public void Older_offers_change_nothing()
    {
        _selector.Apply(new OfferBook { Revision = 7, Offers = [Offer("new")] });

        _selector.Apply(new OfferBook { Revision = 6, Offers = [Offer("old")] });

        Assert.Equal("new", _selector.CheckIn(Ask(1)).Round?.Job);
    }

    [Fact]
    public async Task Waiting_devices_get_work_in_their_order_when_a_round_opens()
    {
        var waiting = Enumerable
            .Range(1, 3)
            .Select(i => WaitAsync(i, TimeSpan.FromSeconds(60)))
            .ToList();
        // The queue is full.
        Assert.False((await WaitAsync(4, TimeSpan.FromSeconds(60))).IsAccepted);

        Open(Offer("a", share: 2));

        Assert.True((await waiting[0]).IsAccepted);
        Assert.True((await waiting[1]).IsAccepted);
        Assert.False(waiting[2].IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(60));
        Assert.False((await waiting[2]).IsAccepted);
        Assert.Equal(0, _selector.Waiting);
    }

    [Fact]
    public async Task A_disconnected_device_takes_no_place()
    {
        using var gone = new CancellationTokenSource();
        var waiting = _selector.WaitAsync(Ask(1), TimeSpan.FromSeconds(60), gone.Token).AsTask();

        await gone.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        Open(Offer("a", share: 1));
        Assert.True(_selector.CheckIn(Ask(2)).IsAccepted);
    }

    [Fact]
    public void A_round_stays_open_until_a_restarted_directory_hears_from_its_job()
    {
        Open(Offer("a"), Offer("b"));

        _selector.Apply(new OfferBook { Revision = ++_revision, KnownJobs = ["b"] });

        Assert.Equal(DeviceTaskStatus.Open, _selector.GetTaskStatus(Task("a", 1)));
        Assert.Equal(DeviceTaskStatus.Closed, _selector.GetTaskStatus(Task("b", 1)));
        Open();
        Assert.Equal(DeviceTaskStatus.Closed, _selector.GetTaskStatus(Task("a", 1)));
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    public async Task An_admission_waits_for_a_round_that_is_briefly_absent(
        int next,
        bool isAdmitted
    )
    {
        var offer = Offer("a");
        Open(offer);
        Open();

        var admission = _selector.AdmitAsync(
            offer.Offer.Round,
            Ask(1, "a"),
            TestContext.Current.CancellationToken
        );
        Open(Offer("a", next));

        Assert.Equal(isAdmitted, await admission);
    }

    [Fact]
    public async Task A_check_in_waits_only_for_quota_that_was_just_requested()
    {
        var token = TestContext.Current.CancellationToken;
        Open(Offer("a", share: 9) with { Share = 1 });
        _selector.CheckIn(Ask(1));

        var second = _selector.CheckInOrWaitAsync(Ask(2), token).AsTask();
        Open(Offer("a", share: 9) with { Share = 2 });
        Assert.True((await second).IsAccepted);

        var third = _selector.CheckInOrWaitAsync(Ask(3), token).AsTask();
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False((await third).IsAccepted);
        Assert.True(_selector.CheckInOrWaitAsync(Ask(4), token).AsTask().IsCompleted);
    }

    [Fact]
    public async Task A_check_in_stops_waiting_for_quota_when_its_round_ends()
    {
        var token = TestContext.Current.CancellationToken;
        Open(Offer("a", share: 9) with { Share = 0 });
        var waiting = _selector.CheckInOrWaitAsync(Ask(1), token).AsTask();
        Assert.Equal(1, _selector.Waiting);

        Open(Offer("a", round: 2, members: [2]));

        Assert.Equal(0, _selector.Waiting);
        Assert.False((await waiting).IsAccepted);
    }

    [Fact]
    public async Task An_exhausted_quota_is_reported_once()
    {
        Open(Offer("a", share: 1));
        _ = _selector.Report();
        var shortage = _selector.WaitForShortageAsync(TestContext.Current.CancellationToken);
        _selector.CheckIn(Ask(1));
        Assert.False(shortage.IsCompleted);

        _selector.CheckIn(Ask(2));

        await shortage;
        Assert.True(Assert.Single(_selector.Report()).Refused);
        _selector.CheckIn(Ask(3));
        Assert.False(
            _selector.WaitForShortageAsync(TestContext.Current.CancellationToken).IsCompleted
        );
        Open(Offer("a", share: 2));
        Assert.False(Assert.Single(_selector.Report()).Refused);
    }

    [Fact]
    public void A_device_that_a_round_waited_for_gets_enough_time_and_retries_soon_when_rejected()
    {
        var first = Offer("a", share: 20);
        Open(first);
        _time.Advance(TimeSpan.FromDays(3));
        var now = _time.GetUtcNow();
        var later = first.Offer.Round with { OpenedAt = now, Deadline = now.AddMinutes(10) };

        Open(first with { Offer = first.Offer with { Round = later, PeriodSeconds = 0 } });

        Assert.Equal(later.Deadline, _selector.CheckIn(Ask(1)).Round!.Deadline);
        _time.Advance(TimeSpan.FromSeconds(30));
        Assert.InRange(_selector.GetRetryDelay(Task("a", 1)).TotalSeconds, 30, 33);
        Open(Offer("a", round: 2, share: 20));
        Assert.InRange(_selector.GetRetryDelay(Task("a", 1)).TotalSeconds, 1, 1.1);
    }

    [Fact]
    public void Devices_of_a_fast_job_are_told_to_return_when_its_next_round_can_open()
    {
        var first = Offer("a", share: 20);
        // How long its rounds take is not known yet.
        Open(first with { Offer = first.Offer with { PeriodSeconds = 0 } });
        _selector.CheckIn(Ask(1));
        _selector.Finish(Task("a", 1), new AcceptedUpdate(ArtifactId.Of("update"u8), 1));
        _time.Advance(TimeSpan.FromSeconds(3));
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 3, 3.3);

        Open();
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 1, 1.1);
        _time.Advance(TimeSpan.FromSeconds(8));
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 8, 8.8);
        // The job has ended, or is paused.
        _time.Advance(TimeSpan.FromHours(1));
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 30, 90);

        Open(Offer("a", round: 2, share: 20, labels: [9]));
        _time.Advance(TimeSpan.FromSeconds(60));
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 40, 44);
        _time.Advance(TimeSpan.FromSeconds(60));
        Assert.InRange(_selector.CheckIn(Ask(1)).RetryAfterSeconds, 20, 22);
    }

    [Fact]
    public async Task A_device_that_has_had_its_turn_gets_a_place_only_after_the_head_start_of_the_others()
    {
        var share = Offer("a", share: 20);
        Open(
            share with
            {
                Offer = share.Offer with
                {
                    Reserves = DeviceNumbers.Pack([1, 2]),
                    ReservesAt = Start.AddSeconds(5),
                },
            }
        );
        var waiting = WaitAsync(1, TimeSpan.FromSeconds(15));

        Assert.False(waiting.IsCompleted);
        Assert.True(_selector.CheckIn(Ask(3)).IsAccepted);
        Assert.True(_selector.CheckIn(Ask(2, can: DeviceCapabilities.TakesTurns)).IsAccepted);

        _time.Advance(TimeSpan.FromSeconds(6));
        Assert.True((await waiting).IsAccepted);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(3_600)]
    public void Devices_do_not_return_together_between_two_rounds(int pause)
    {
        var share = Offer("a");
        Open(share with { Offer = share.Offer with { PauseSeconds = pause, Population = 2 } });
        Open();

        Assert.Distinct(
            Enumerable.Range(1, 20).Select(i => _selector.CheckIn(Ask(i)).RetryAfterSeconds)
        );
    }

    private Task<SelectionResult> WaitAsync(long device, TimeSpan longest) =>
        _selector.WaitAsync(Ask(device), longest, TestContext.Current.CancellationToken).AsTask();
}
