using OrleansMl.Core.Incidents;
using OrleansMl.Core.Monitoring.Inputs;

namespace OrleansMl.Services.Monitoring;

/// <summary>What a version's reference rows have taught its monitoring.</summary>
/// <param name="Probe">Null if effects cannot be estimated.</param>
internal sealed record InputReference(IncidentDetector Detector, EffectProbe? Probe);
