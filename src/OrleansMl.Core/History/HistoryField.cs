namespace OrleansMl.Core.History;

/// <summary>A stored quantity, from which the metrics are derived. The numbers are stored and must not change.</summary>
public enum HistoryField
{
    /// <summary>A count of requests.</summary>
    Requests = 0,

    /// <summary>A count of failed requests.</summary>
    Errors = 1,

    /// <summary>A count of successful requests in the latency bucket whose number is the label.</summary>
    Latency = 2,

    /// <summary>An input's PSI, weighted by its values.</summary>
    Drift = 3,

    /// <summary>An output's PSI, weighted by its values.</summary>
    OutputDrift = 4,

    /// <summary>An input's fraction of missing values, weighted by its values.</summary>
    Missing = 5,

    /// <summary>A count of monitored rows.</summary>
    Rows = 6,

    /// <summary>The number of inputs and outputs beyond <see cref="HistoryOptions.MaxInputs"/>.</summary>
    OmittedInputs = 7,

    /// <summary>CPU utilization.</summary>
    Cpu = 8,

    /// <summary>The used fraction of the memory.</summary>
    Memory = 9,

    /// <summary>Used memory.</summary>
    MemoryBytes = 10,

    /// <summary>Total memory.</summary>
    MemoryTotalBytes = 11,

    /// <summary>The used fraction of the disk.</summary>
    Disk = 12,

    /// <summary>Free disk space.</summary>
    DiskFreeBytes = 13,

    /// <summary>A GPU's utilization.</summary>
    Gpu = 14,

    /// <summary>The used fraction of a GPU's memory.</summary>
    GpuMemory = 15,

    /// <summary>The queue's length.</summary>
    QueuedTasks = 16,

    /// <summary>Slots in use.</summary>
    Slots = 17,

    /// <summary>A sum of slot-hours.</summary>
    SlotHours = 18,

    /// <summary>The size of stored artifacts.</summary>
    StoredBytes = 19,

    /// <summary>A count of requests that were rejected as invalid.</summary>
    Rejections = 20,
}
