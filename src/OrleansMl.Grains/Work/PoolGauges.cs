using OrleansMl.Core.Work;
using OrleansMl.Services.Operations;

namespace OrleansMl.Grains.Work;

/// <summary>Reports the pool's load to dashboards and autoscalers.</summary>
internal static class PoolGauges
{
    public static void RecordSize(int queue, int leases)
    {
        GrainTelemetry.Queue.Record(queue);
        GrainTelemetry.Leases.Record(leases);
    }

    public static void RecordDemand(Func<string, SlotDemand> getDemand)
    {
        foreach (var accelerator in Accelerators.All)
        {
            var demand = getDemand(accelerator);
            var tag = GrainTelemetry.Tag("accelerator", accelerator);
            GrainTelemetry.QueueDepth.Record(demand.Queued, tag);
            GrainTelemetry.SlotsBusy.Record(demand.Busy, tag);
        }
    }
}
