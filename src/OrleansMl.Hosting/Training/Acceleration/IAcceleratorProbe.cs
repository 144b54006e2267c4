using OrleansMl.Core.Training.Workers;

namespace OrleansMl.Hosting.Training.Acceleration;

/// <summary>Checks whether a slot's accelerator can train.</summary>
internal interface IAcceleratorProbe
{
    /// <summary>Probes an accelerator such as <c>cuda:0</c>. Failures are returned as the result; only cancellation throws.</summary>
    Task<AcceleratorProbeResult> ProbeAsync(
        string accelerator,
        CancellationToken cancellationToken
    );
}
