using Microsoft.Extensions.DependencyInjection;
using OrleansMl.Contracts.History;
using OrleansMl.Contracts.Training;
using OrleansMl.Contracts.Trust;
using OrleansMl.Core.Events;
using OrleansMl.Core.History;
using OrleansMl.Core.Security;
using OrleansMl.Core.Tracking.Mirroring;
using OrleansMl.Core.Work;
using OrleansMl.Federated.Core;
using OrleansMl.Services.History;
using OrleansMl.Services.Security;

namespace OrleansMl.Benchmarks.Capacity;

/// <summary>
/// Sends the grain calls and SQL statements of a silo that has all roles and runs one long task, at the default periods. It sends
/// nothing that passes directly between silos, such as Orleans' probes.
/// </summary>
internal sealed class SimulatedSilo
{
    public const string Prefix = "simulated-";

    private const double HistorySeconds = 15;

    private readonly string _name;
    private readonly IGrainFactory _grains;
    private readonly IServiceProvider _storage;
    private long _historyBatches;
    private long _seenOffers;

    public SimulatedSilo(
        int number,
        IReadOnlyDictionary<string, int> workSlots,
        IGrainFactory grains,
        SimulatedMembership membership,
        IServiceProvider storage
    )
    {
        (_name, _grains, _storage) = ($"{Prefix}{number}", grains, storage);
        Lease = new SlotLease
        {
            Work = new WorkKey("work", _name),
            Accelerator = "cpu",
            LeaseId = _name,
            Slot = $"{_name}/cpu:0",
            Silo = _name,
            Incarnation = 1,
            Attempt = 1,
        };

        var report = CreateReport(workSlots);
        var pool = grains.GetGrain<ITrainingPoolGrain>(ITrainingPoolGrain.Key);
        Activities =
        [
            new(2, stop => pool.ReportSlotsAsync(report, stop)) { TimedAs = "heartbeat" },
            new(2, stop => Store<IConsumerGroups>().ListAsync(null, stop)),
            // Orleans and the silo's own heartbeat each mark it alive.
            new(5, stop => membership.MarkAliveAsync(number, stop)),
            new(5, stop => membership.MarkAliveAsync(number, stop)),
            new(10, stop => membership.ReadAsync(number, stop)),
            new(10, grains.GetGrain<IApiKeyRingGrain>(IApiKeyRingGrain.Key).GetAsync),
            new(10, stop => Store<IMirrorQueue>().ListAsync(100, stop)),
            new(HistorySeconds, StoreHistoryAsync) { TimedAs = "history write", IsAligned = true },
            new(15, WaitForOffersAsync),
            new(30, stop => CallAsync("IReportQueueGrain", "cluster", "ListPromotionsAsync", stop)),
            new(30, stop => CallAsync("IReportQueueGrain", "cluster", "TakeAsync", stop)),
            new(60, Store<IEventLog>().TrimAsync),
            new(60, Store<IClusterKeys>().ReadAsync),
        ];
    }

    /// <summary>The lease that its heartbeat renews.</summary>
    public SlotLease Lease { get; }

    public IReadOnlyList<SiloActivity> Activities { get; }

    /// <summary>Lists the slots of a real silo. All are reported as busy, because no task could start on them.</summary>
    private SiloSlotsReport CreateReport(IReadOnlyDictionary<string, int> workSlots) =>
        new()
        {
            Silo = _name,
            Incarnation = Lease.Incarnation,
            Slots =
            [
                new SlotReport
                {
                    Slot = Lease.Slot,
                    Accelerator = Lease.Accelerator,
                    Work = Lease.Work.ToString(),
                    Attempt = Lease.Attempt,
                },
            ],
            WorkSlots =
            [
                .. from kind in workSlots
                from number in Enumerable.Range(0, kind.Value)
                select new SlotReport
                {
                    Slot = $"{_name}/{kind.Key}:{number}",
                    Accelerator = kind.Key,
                    Work = $"work/{_name}-{kind.Key}-{number}",
                    Attempt = 1,
                },
            ],
        };

    private async Task StoreHistoryAsync(CancellationToken cancellationToken)
    {
        var now = TimeProvider.System.GetUtcNow();
        var from = now.AddSeconds(-HistorySeconds);
        var resources = new HistoryValues()
            .Measure(HistoryField.Cpu, 0.5)
            .Measure(HistoryField.Memory, 0.5)
            .Measure(HistoryField.Disk, 0.5);
        HistorySample[] samples =
        [
            new(HistoryScope.Silo, _name, from, now, resources),
            new(HistoryScope.Cluster, HistorySubject.Uptime.Name, from, now, new()),
        ];

        var batch = new HistoryBatch(
            _name,
            ++_historyBatches,
            now,
            [.. samples.SelectMany(sample => sample.ToRows(generation: 0, now))]
        );
        await Store<IHistoryStore>()
            .AddAsync(batch, new HistoryOptions().MaxSubjects, cancellationToken);
    }

    private async Task WaitForOffersAsync(CancellationToken cancellationToken)
    {
        var report = new SelectorReport { Silo = _name, Seen = _seenOffers };
        var book = await (Task<OfferBook>)
            CallAsync("IFederatedDirectoryGrain", "rounds", "WaitAsync", report, cancellationToken);
        _seenOffers = book.Revision;
    }

    /// <summary>Calls a grain whose interface is internal to the silo.</summary>
    private Task CallAsync(string grain, string key, string method, params object[] arguments)
    {
        var type = typeof(HistoryRecorder).Assembly.DefinedTypes.Single(type => type.Name == grain);
        return (Task)type.GetMethod(method)!.Invoke(_grains.GetGrain(type, key), arguments)!;
    }

    private T Store<T>()
        where T : notnull => _storage.GetRequiredService<T>();
}
