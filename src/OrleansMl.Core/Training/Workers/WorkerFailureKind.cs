namespace OrleansMl.Core.Training.Workers;

/// <summary>Why a worker's training ended without an outcome.</summary>
public enum WorkerFailureKind
{
    /// <summary>Something that another try may not have.</summary>
    Error = 0,

    /// <summary>Configuration and data don't fit: another try would fail alike.</summary>
    InvalidInput = 1,

    /// <summary>It was asked to stop.</summary>
    Stopped = 2,

    /// <summary>A disk had no room for its files.</summary>
    DiskFull = 3,

    /// <summary>The slot's device is missing or failed. The same job may succeed on another slot.</summary>
    DeviceError = 4,

    /// <summary>The device works, but the model does not fit in its memory, even with the smallest micro-batch.</summary>
    OutOfMemory = 5,
}
