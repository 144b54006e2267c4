namespace OrleansMl.Core.Training;

/// <summary>A model does not fit in the memory of a working accelerator.</summary>
/// <param name="message">The accelerator and what to change.</param>
/// <param name="innerException">The native library's error.</param>
public sealed class AcceleratorOutOfMemoryException(
    string message,
    Exception? innerException = null
) : Exception(message, innerException);
