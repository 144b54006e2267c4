namespace OrleansMl.Contracts.History;

/// <summary>The names of the metrics in a <see cref="MetricHistory"/>.</summary>
public static class HistoryMetrics
{
    /// <summary>The number of prediction requests, including failed ones.</summary>
    public const string Requests = "requests";

    /// <summary>The number of prediction requests that failed because of an error in the cluster. Invalid requests are not counted.</summary>
    public const string Errors = "errors";

    /// <summary>The number of requests that were rejected as invalid. <see cref="Requests"/> leaves them out.</summary>
    public const string Rejections = "rejections";

    /// <summary>Requests per second.</summary>
    public const string RequestRate = "request_rate";

    /// <summary>Failed requests per second.</summary>
    public const string ErrorRate = "error_rate";

    /// <summary>The fraction of requests that failed.</summary>
    public const string ErrorFraction = "error_fraction";

    /// <summary>The median latency of successful requests, accurate to within 10%.</summary>
    public const string LatencyP50 = "latency_p50";

    /// <summary>The 95th percentile of request latency, accurate to within 10%.</summary>
    public const string LatencyP95 = "latency_p95";

    /// <summary>The 99th percentile of request latency, accurate to within 10%.</summary>
    public const string LatencyP99 = "latency_p99";

    /// <summary>The drift of a model's inputs, measured by the population stability index (PSI). Each input has its own time series.</summary>
    public const string Drift = "drift";

    /// <summary>The drift of a model's outputs, measured by the population stability index (PSI). Each output has its own time series.</summary>
    public const string OutputDrift = "output_drift";

    /// <summary>The fraction of a model input's values that are missing. Each input has its own time series.</summary>
    public const string Missing = "missing";

    /// <summary>The number of monitored rows.</summary>
    public const string Rows = "rows";

    /// <summary>The CPU utilization of the silo's machine or container, including the worker processes that run training.</summary>
    public const string Cpu = "cpu";

    /// <summary>The fraction of the machine's or container's memory that is in use.</summary>
    public const string Memory = "memory";

    /// <summary>The memory in use on the silo's machine or container.</summary>
    public const string MemoryBytes = "memory_bytes";

    /// <summary>The total memory of the silo's machine, or the memory limit if the silo runs in a container.</summary>
    public const string MemoryTotalBytes = "memory_total_bytes";

    /// <summary>The fraction of disk space in use, on the disk that holds the silo's data directory.</summary>
    public const string Disk = "disk";

    /// <summary>The free space on the disk that holds the silo's data directory.</summary>
    public const string DiskFreeBytes = "disk_free_bytes";

    /// <summary>The GPU utilization, with one series per GPU.</summary>
    public const string Gpu = "gpu";

    /// <summary>The fraction of GPU memory in use, with one series per GPU.</summary>
    public const string GpuMemory = "gpu_memory";

    /// <summary>The mean number of tasks that are waiting for a compute slot.</summary>
    public const string QueuedTasks = "queued_tasks";

    /// <summary>The mean number of compute slots in use. Each accelerator type, such as <c>cpu</c> or <c>cuda</c>, has its own time series.</summary>
    public const string Slots = "slots";

    /// <summary>The number of hours for which compute slots were in use, summed over the slots. Each accelerator type has its own time series.</summary>
    public const string SlotHours = "slot_hours";

    /// <summary>The size of the stored artifacts.</summary>
    public const string StoredBytes = "stored_bytes";
}
