using OrleansMl.Contracts.Models;
using OrleansMl.Core.Operations;

namespace OrleansMl.Services.Serving.Prediction;

/// <summary>
/// A single-prediction request, timed from its headers to the end of its response. Set as a request feature on endpoints that have
/// <see cref="Metadata"/>.
/// </summary>
public sealed class ServedCall(long started, ISocketTimes? socket)
{
    /// <summary>Marks an endpoint that serves one prediction per request.</summary>
    public static object Metadata { get; } = new ServedCall(0, null);

    /// <summary>The timestamp of the request's arrival.</summary>
    public long Started { get; } = started;

    /// <summary>Reports when the response is sent; null if unavailable.</summary>
    public ISocketTimes? Socket { get; } = socket;

    /// <summary>The version that served the request, or null if it never reached one.</summary>
    public ModelVersionId? Version { get; private set; }

    internal CallOutcome Outcome { get; private set; }

    /// <summary>Records the version and outcome once inference ends.</summary>
    internal void End(ModelVersionId version, CallOutcome outcome)
    {
        Version = version;
        Outcome = outcome;
    }
}
