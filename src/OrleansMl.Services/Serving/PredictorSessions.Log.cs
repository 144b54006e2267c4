using Microsoft.Extensions.Logging;
using OrleansMl.Contracts.Models;

namespace OrleansMl.Services.Serving;

internal sealed partial class PredictorSessions
{
    [LoggerMessage(
        LogLevel.Information,
        "Loaded model version {Version}; it takes {Bytes} bytes of the memory budget."
    )]
    private partial void LogLoaded(ModelVersionId version, long bytes);

    [LoggerMessage(LogLevel.Information, "Evicted least recently used model version {Version}.")]
    private partial void LogEvicted(ModelVersionId version);

    [LoggerMessage(LogLevel.Information, "Unloaded model version {Version}.")]
    private partial void LogUnloaded(ModelVersionId version);

    [LoggerMessage(LogLevel.Warning, "Model version {Version} could not be loaded.")]
    private partial void LogLoadFailed(Exception error, ModelVersionId version);

    [LoggerMessage(
        LogLevel.Warning,
        "The serving policy for model version {Version} could not be read; using the last known policy."
    )]
    private partial void LogPolicyFailed(Exception error, ModelVersionId version);
}
