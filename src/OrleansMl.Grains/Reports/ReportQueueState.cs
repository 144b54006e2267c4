using OrleansMl.Services.Reports.Automatic;

namespace OrleansMl.Grains.Reports;

/// <summary>Persistent state of the queue of automatic reports. Both lists are oldest first.</summary>
[GenerateSerializer]
[Alias("oml.ReportQueueState")]
internal sealed record ReportQueueState
{
    [Id(0)]
    public QueuedReport[] Reports { get; init; } = [];

    [Id(1)]
    public DeferredPromotion[] Promotions { get; init; } = [];
}
