namespace OrleansMl.Core.Work;

/// <summary>A training accelerator is missing or failed. The same job may succeed on another slot.</summary>
/// <param name="message">The accelerator and the reason.</param>
/// <param name="innerException">The native library's error, if any.</param>
public sealed class AcceleratorFailureException(string message, Exception? innerException = null)
    : Exception(message, innerException);
