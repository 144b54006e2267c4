namespace OrleansMl.Core.Training;

/// <summary>A model does not fit in the memory of a working device.</summary>
/// <param name="message">The device and what to change.</param>
/// <param name="innerException">The native library's error.</param>
public sealed class DeviceOutOfMemoryException(string message, Exception? innerException = null)
    : Exception(message, innerException);
