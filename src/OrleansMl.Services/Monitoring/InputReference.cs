using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.FirstTraffic;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Services.Monitoring;

/// <summary>What a version's reference rows have taught its monitoring.</summary>
/// <param name="Probe">Null if effects cannot be estimated.</param>
internal sealed record InputReference(IncidentDetector Detector, EffectProbe? Probe)
{
    /// <summary>The requests that take the place of reference rows; null if there are such rows.</summary>
    public TrafficReference? Traffic { get; init; }
}
