using Microsoft.Extensions.Time.Testing;
using OrleansMl.Contracts;
using OrleansMl.Contracts.Artifacts;
using OrleansMl.Core.Averaging;
using OrleansMl.Core.Operations;
using OrleansMl.Federated.Core;
using OrleansMl.Federated.Core.Devices;
using OrleansMl.Federated.Stores;
using OrleansMl.Storage;
using OrleansMl.Storage.Operations;
using OrleansMl.Storage.Tests.Operations;
using OrleansMl.TestSupport.Operations;

namespace OrleansMl.Federated.Tests.Stores;

/// <summary>Contract tests for device registries: both databases and, without a provider, the fake.</summary>
public abstract class DeviceRegistryContract(DatabaseProvider? provider, PostgresServer postgres)
    : IAsyncLifetime
{
    private static readonly Dictionary<string, string> Android = new()
    {
        ["platform"] = "android",
        ["app"] = "3",
    };
    private static readonly Dictionary<string, string> Ios = new() { ["platform"] = "ios" };

    private readonly FakeTimeProvider _time = new(
        new DateTimeOffset(2026, 3, 1, 23, 0, 0, TimeSpan.Zero)
    );
    private TestDatabase? _database;
    private SqlDeviceRegistry? _tables;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private IDeviceRegistry Registry { get; set; } = null!;

    private IUpdateLedger Ledger { get; set; } = null!;

    public async ValueTask InitializeAsync()
    {
        if (provider is { } kind)
        {
            _database = await TestDatabase.CreateAsync(kind, postgres);
            var options = new FederatedStorageOptions();
            _tables = new SqlDeviceRegistry(
                _database.Get<Database>(),
                _time,
                options,
                _database.Get<IClusterUpgrade>()
            );
            (Registry, Ledger) = (
                _tables,
                new SqlUpdateLedger(_database.Get<Database>(), _time, options)
            );
            return;
        }
        var devices = new MemoryDeviceRegistry(new FaultPlan(), _time);
        (Registry, Ledger) = (
            devices,
            new MemoryUpdateLedger(new FaultPlan()) { Devices = devices }
        );
    }

    public async ValueTask DisposeAsync()
    {
        _tables?.Dispose();
        if (_database is not null)
            await _database.DisposeAsync();
        GC.SuppressFinalize(this);
    }

    [Fact]
    public async Task Concurrent_jobs_reserve_a_devices_last_round_once_and_refund_it_once()
    {
        await Registry.RegisterManyAsync([.. Enumerable.Range(1, 20).Select(Secret)], Ios, Token);
        long[] devices = [.. Enumerable.Range(1, 20).Select(number => (long)number)];
        Task<IReadOnlyList<long>> ReserveAsync(int job) =>
            Task.Run(
                () =>
                    Registry.ReserveAsync(
                        new($"job-{job}", 1, devices, Rho: 0.5, MaxSpentRho: 0.25),
                        Token
                    ),
                Token
            );
        async Task<double> RhoAsync() => (await Registry.FindAsync(7, Token))!.PrivacyRho;

        var reserved = await Task.WhenAll(Enumerable.Range(0, 6).Select(ReserveAsync));
        var winner = Array.FindIndex(reserved, held => held.Contains(7));

        Assert.Equal(devices, reserved.SelectMany(held => held).Order());
        Assert.Equal(reserved[winner], await ReserveAsync(winner));
        Assert.Equal(0.5, await RhoAsync());

        await Registry.EndReservationsAsync($"job-{winner}", 0, refund: true, Token);
        Assert.Equal(0.5, await RhoAsync());
        await Registry.EndReservationsAsync($"job-{winner}", 1, refund: true, Token);
        Assert.Contains(7, await ReserveAsync(9));
        await Registry.EndReservationsAsync($"job-{winner}", 1, refund: true, Token);
        await Registry.EndReservationsAsync("job-9", 1, refund: false, Token);
        await Registry.EndReservationsAsync("job-9", 1, refund: true, Token);
        Assert.Equal(0.5, await RhoAsync());
    }

    [Fact]
    public async Task A_secret_keeps_its_device_number_and_accepts_new_labels()
    {
        var first = await Registry.RegisterAsync(Secret(1), Android, Token);
        _time.Advance(TimeSpan.FromHours(2));

        var again = await Registry.RegisterAsync(Secret(1), Ios, Token);

        Assert.Equal(
            new DeviceRow
            {
                Number = 1,
                LabelSet = first.LabelSet,
                Seen = new DateOnly(2026, 3, 1),
            },
            first
        );
        Assert.NotEqual(first.LabelSet, again.LabelSet);
        Assert.Equal(
            first with
            {
                LabelSet = again.LabelSet,
                Seen = new DateOnly(2026, 3, 2),
            },
            again
        );
        Assert.Equal(again, await Registry.FindAsync(1, Token));
        Assert.Null(await Registry.FindAsync(2, Token));
        var sets = await Registry.ListLabelSetsAsync(Token);
        Assert.Equal(Android, sets.Single(set => set.Id == first.LabelSet).Labels);
        Assert.Equal(Ios, sets.Single(set => set.Id == again.LabelSet).Labels);
    }

    [Fact]
    public async Task Concurrent_registrations_are_numbered_in_order_and_renewals_use_no_numbers()
    {
        await RegisterAsync(1, 500, Android);
        for (var i = 0; i < 3; i++)
            await RegisterAsync(1, 500, Ios);

        var rows = await Registry.RegisterManyAsync(
            [Secret(501), Secret(3), Secret(502), Secret(501)],
            Android,
            Token
        );

        Assert.Equal([501L, 3, 502, 501], rows.Select(row => row.Number));
    }

    [Fact]
    public async Task Only_eligible_devices_stay_in_a_draw()
    {
        await RegisterAsync(1, 3_000, Android);
        var ios = await RegisterAsync(3_001, 20, Ios);
        await Registry.SetStatusAsync(3_001, DeviceStatus.Quarantined, Token);
        await Registry.SetStatusAsync(3_002, DeviceStatus.Blocked, Token);
        await CountAsync("first", 2, 3_003);
        await CountAsync("second", 1, 3_004);
        var draw = new CohortDraw
        {
            LabelSets = [ios[0].LabelSet],
            Except = [3_005],
            MaxPrivacyRho = 1,
        };

        long[] drawn = [.. Enumerable.Range(1, 6_000).Select(n => (long)n)];

        Assert.Equal(3_020, await Registry.GetHighestNumberAsync(Token));
        Assert.Equal(
            [3_004, .. drawn[3_005..3_020]],
            await Registry.FilterEligibleAsync(draw, drawn, Token)
        );
        Assert.Empty(
            await Registry.FilterEligibleAsync(draw with { LabelSets = [] }, drawn, Token)
        );
        Assert.Equal(
            3_016,
            (await Registry.FilterEligibleAsync(draw with { LabelSets = null }, drawn, Token)).Count
        );
        Assert.Equal(16, await Registry.CountEligibleAsync(draw, Token));
        // A device that is excluded for several reasons is subtracted once.
        var overlapping = draw with { Except = [1, 3_001, 3_003, 3_005, 3_005] };
        Assert.Equal(16, await Registry.CountEligibleAsync(overlapping, Token));
        Assert.Equal(0, await Registry.CountEligibleAsync(draw with { LabelSets = [] }, Token));
    }

    [Fact]
    public async Task An_empty_registry_has_no_device_numbers() =>
        Assert.Equal(0, await Registry.GetHighestNumberAsync(Token));

    [Fact]
    public async Task Rounds_and_rejections_add_up_and_a_round_counts_once()
    {
        await RegisterAsync(1, 3, Android);
        _time.Advance(TimeSpan.FromDays(2));

        await Registry.ReportAsync([Report(1) with { Refusals = 2 }], Token);
        await Registry.ReportAsync(
            [Report(1) with { Refusals = 1, BytesUp = 5 }, Report(1) with { BytesDown = 7 }],
            Token
        );
        await CountAsync("first", 0.25, 2, 99);
        await CountAsync("second", 0.5, 2);
        // Repeat the call, as after a job restart or a lost response.
        await Task.WhenAll(
            Enumerable.Range(0, 5).Select(_ => Ledger.CountAsync("second", 1, 0.5, Token))
        );

        var first = await Registry.FindAsync(1, Token);
        var second = await Registry.FindAsync(2, Token);
        Assert.Equal(
            (3, 0.25, 0, null),
            (first!.Refusals, first.Reputation, first.Rounds, first.LastRound)
        );
        Assert.Equal(new DateOnly(2026, 3, 3), first.Seen);
        Assert.Equal((7, 5), (first.BytesDown, first.BytesUp));
        Assert.Equal((2, 0.75), (second!.Rounds, second.PrivacyRho));
        Assert.Equal(
            (new DateOnly(2026, 3, 3), new DateOnly(2026, 3, 3)),
            (second.Seen, second.LastRound)
        );
    }

    [Fact]
    public async Task A_device_that_is_rejected_too_often_within_30_days_is_quarantined()
    {
        await RegisterAsync(1, 3, Android);
        var rejected = Report(1) with { Refusals = 1, QuarantineAfter = 3 };

        await Registry.ReportAsync([rejected], Token);
        await Registry.ReportAsync([rejected, rejected with { Device = 2 }], Token);
        Assert.Empty(await Registry.ListBarredAsync(10, Token));
        _time.Advance(TimeSpan.FromDays(30));
        // One of the two is forgotten by now.
        await Registry.ReportAsync([rejected], Token);
        Assert.Equal(1 / 3.0, (await Registry.FindAsync(1, Token))!.Reputation, 1e-6);
        Assert.Empty(await Registry.ListBarredAsync(10, Token));
        await Registry.ReportAsync([rejected], Token);

        Assert.Equal([1], await Registry.ListBarredAsync(10, Token));
        Assert.Equal(DeviceStatus.Quarantined, (await Registry.FindAsync(1, Token))!.Status);
        _time.Advance(TimeSpan.FromDays(60));
        Assert.Equal(1, (await Registry.FindAsync(2, Token))!.Reputation);
    }

    [Fact]
    public async Task Finding_a_device_by_its_secret_changes_nothing()
    {
        await RegisterAsync(1, 3, Android);
        var before = await Registry.FindAsync(2, Token);
        _time.Advance(TimeSpan.FromDays(40));
        var known = (IKnownDevices)Registry;

        Assert.Equal(before, await known.FindAsync(Secret(2), Token));
        Assert.Null(await known.FindAsync(Secret(4), Token));
        Assert.Equal(before, await Registry.FindAsync(2, Token));
    }

    [Fact]
    public async Task Barred_devices_are_listed_newest_first_until_they_are_released()
    {
        await RegisterAsync(1, 5, Android);
        await Registry.SetStatusAsync(2, DeviceStatus.Quarantined, Token);
        await Registry.SetStatusAsync(4, DeviceStatus.Blocked, Token);
        await Registry.SetStatusAsync(5, DeviceStatus.Quarantined, Token);

        Assert.Equal([5, 4], await Registry.ListBarredAsync(2, Token));
        await Registry.SetStatusAsync(5, DeviceStatus.Active, Token);
        Assert.Equal([4, 2], await Registry.ListBarredAsync(10, Token));
        // Registering again does not lift the block.
        var again = await Registry.RegisterAsync(Secret(4), Ios, Token);
        Assert.Equal((4, DeviceStatus.Blocked), (again.Number, again.Status));
    }

    [Fact]
    public async Task A_forgotten_device_stays_out_and_rejoins_with_its_number_budget_and_block()
    {
        await RegisterAsync(1, 1, new(Android) { [DeviceProjects.Label] = "shop" });
        await CountAsync("before", 1, 1);
        await Registry.SetStatusAsync(1, DeviceStatus.Blocked, Token);

        await Registry.ForgetAsync(1, Token);
        await Registry.ForgetAsync(1, Token);
        await CountAsync("open", 0.5, 1);

        var renewed = await Registry.RegisterAsync(Secret(1), Ios, Token);
        var sets = await Registry.ListLabelSetsAsync(Token);
        Assert.Equal((DeviceStatus.Deleted, 0), (renewed.Status, renewed.Rounds));
        Assert.Equal(["shop"], sets.Single(set => set.Id == renewed.LabelSet).Labels.Values);

        await Registry.RejoinAsync(Secret(1), Token);
        var back = await Registry.RegisterAsync(Secret(1), Ios, Token);
        Assert.Equal((1, DeviceStatus.Blocked, 1.5), (back.Number, back.Status, back.PrivacyRho));
    }

    [Fact]
    public async Task A_silent_device_is_neither_counted_nor_sampled_until_its_next_request()
    {
        await RegisterAsync(1, 3, Android);
        _time.Advance(TimeSpan.FromDays(2));
        Assert.Equal(3, await Registry.CountEligibleAsync(new(), Token));

        _time.Advance(TimeSpan.FromDays(1));
        await Registry.ReportAsync([new() { Device = 2 }], Token);

        Assert.Equal([2], await Registry.FilterEligibleAsync(new(), [1, 2, 3], Token));
        Assert.Equal(1, await Registry.CountAsync(null, Token));
        Assert.Equal(1, await Registry.CountEligibleAsync(new(), Token));
        Assert.Equal(3, await Registry.CountEligibleAsync(new() { IncludesSilent = true }, Token));
    }

    [Fact]
    public async Task A_forgotten_device_loses_its_updates_except_one_that_a_closed_round_still_needs()
    {
        await RegisterAsync(1, 5, Android);
        await CountAsync("finished", 0, 1, 3, 5);
        await SendAsync("open", 1, 3, 5);

        Assert.Null(await Registry.ForgetAsync(1, Token));
        Assert.Equal([3, 5], await SendersAsync("finished"));
        Assert.Equal([3, 5], await SendersAsync("open"));

        // Another gateway has not noticed yet.
        await SendAsync("open", 1);
        await Ledger.FenceAsync("open", 1, 1, Token);
        Assert.Equal(ForgetWarnings.UpdateInUse, await Registry.ForgetAsync(3, Token));
        await Ledger.FenceAsync("open", 1, 1, Token);
        Assert.Equal([3, 5], await SendersAsync("open"));

        await Ledger.CountAsync("open", 1, 0.5, Token);
        Assert.Equal([5], await SendersAsync("open"));
        Assert.Equal(0.5, (await Registry.FindAsync(3, Token))!.PrivacyRho);

        async Task<List<long>> SendersAsync(string job) =>
            await Ledger
                .ReadAsync(job, 1, leaf: 1, withData: false, Token)
                .Select(update => update.Device)
                .ToListAsync(Token);
    }

    [Fact]
    public async Task A_forgotten_device_expires_unless_it_is_barred_or_still_sends_requests()
    {
        await RegisterAsync(1, 3, Android);
        await CountAsync("first", 1, 1);
        await Registry.ReportAsync([Report(1) with { Refusals = 1 }], Token);
        for (var device = 1; device <= 3; device++)
            await Registry.ForgetAsync(device, Token);

        await Registry.SetStatusAsync(2, DeviceStatus.Blocked, Token);
        _time.Advance(TimeSpan.FromDays(1));
        await Registry.KeepForgottenAsync(3, Token);
        await Registry.ExpireForgottenAsync(_time.GetUtcNow(), Token);

        Assert.Equal(
            [2, 3],
            (await Registry.ListForgottenAsync(_time.GetUtcNow(), 10, Token)).Order()
        );
        Assert.Equal(
            new DeviceRow
            {
                Number = 1,
                LabelSet = 0,
                Status = DeviceStatus.Deleted,
                Seen = new DateOnly(1970, 1, 1),
            },
            await Registry.FindAsync(1, Token)
        );
        Assert.Equal(4, (await Registry.RegisterAsync(Secret(1), Android, Token)).Number);
        await Assert.ThrowsAsync<NotFoundException>(() =>
            Registry.SetStatusAsync(1, DeviceStatus.Active, Token)
        );
        await Assert.ThrowsAsync<NotFoundException>(() =>
            Registry.SetStatusAsync(99, DeviceStatus.Blocked, Token)
        );
    }

    [Fact]
    public async Task Active_devices_are_counted_by_label_set_at_most_a_minute_late()
    {
        var android = await RegisterAsync(1, 5, Android);
        var ios = await RegisterAsync(6, 3, Ios);
        await Registry.CountAsync(null, Token);
        await Registry.SetStatusAsync(7, DeviceStatus.Blocked, Token);
        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal(7, await Registry.CountAsync(null, Token));
        Assert.Equal(2, await Registry.CountAsync([ios[0].LabelSet], Token));
        Assert.Equal(7, await Registry.CountAsync([ios[0].LabelSet, android[0].LabelSet], Token));
        Assert.Equal(0, await Registry.CountAsync([], Token));
    }

    private static ReadOnlyMemory<byte> Secret(int i) =>
        new byte[16]
        {
            9,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            0,
            (byte)(i >> 16),
            (byte)(i >> 8),
            (byte)i,
        };

    private static DeviceReport Report(long device) => new() { Device = device };

    /// <summary>A round of devices that succeeded.</summary>
    private async Task CountAsync(string job, double rho, params long[] devices)
    {
        await SendAsync(job, devices);
        await Ledger.CountAsync(job, 1, rho, Token);
    }

    private async Task SendAsync(string job, params long[] devices)
    {
        await Ledger.OpenAsync(job, 1, leaves: 2, Token);
        foreach (var device in devices)
            await Ledger.AddAsync(
                new UpdateEntry
                {
                    Job = job,
                    BaseRound = 1,
                    Device = device,
                    Round = 1,
                    Leaf = (int)(device % 2),
                    Content = ArtifactId.Of([1]),
                    Bytes = 1,
                    Facts = new UpdateMetadata { Examples = 1 },
                },
                alone: false,
                Token
            );
    }

    private Task<IReadOnlyList<DeviceRow>> RegisterAsync(
        int first,
        int count,
        Dictionary<string, string> labels
    ) =>
        Registry.RegisterManyAsync(
            [.. Enumerable.Range(first, count).Select(Secret)],
            labels,
            Token
        );
}
