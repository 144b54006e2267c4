namespace OrleansMl.Core.Serving.Acceleration;

/// <summary>The scope of an <see cref="AcceleratorException"/>.</summary>
public enum AcceleratorFault
{
    /// <summary>The accelerator is missing or lost, so no model can run on it.</summary>
    Unavailable,

    /// <summary>This model failed on the accelerator, for example for lack of memory. It may succeed later.</summary>
    Failed,

    /// <summary>This model needs more than its <see cref="AcceleratorLoadOptions.MemoryLimit"/>.</summary>
    MemoryLimit,

    /// <summary>This model cannot run on the accelerator as it does on the CPU. Retrying does not help.</summary>
    Unsupported,
}
