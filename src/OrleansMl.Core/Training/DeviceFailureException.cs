namespace OrleansMl.Core.Training;

/// <summary>A training device is missing or failed. The same job may succeed on another slot.</summary>
/// <param name="message">The device and the reason.</param>
/// <param name="innerException">The native library's error, if any.</param>
public sealed class DeviceFailureException(string message, Exception? innerException = null)
    : Exception(message, innerException);
