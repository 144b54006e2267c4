namespace OrleansMl.Core.Training.Workers;

/// <summary>Why a worker's training ended without an outcome.</summary>
public enum WorkerFailureKind
{
    /// <summary>A possibly transient error.</summary>
    Error = 0,

    /// <summary>The configuration does not fit the data. Not retryable.</summary>
    InvalidInput = 1,

    /// <summary>A stop was requested.</summary>
    Stopped = 2,

    DiskFull = 3,

    /// <summary>The slot's device is missing or failed. The same job may succeed on another slot.</summary>
    DeviceError = 4,

    /// <summary>The device works, but the model does not fit in its memory, even with the smallest micro-batch.</summary>
    OutOfMemory = 5,
}
