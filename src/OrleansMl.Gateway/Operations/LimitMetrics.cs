using System.Diagnostics.Metrics;

namespace OrleansMl.Gateway.Operations;

/// <summary>Counts requests rejected for lack of capacity, by cause.</summary>
internal sealed class LimitMetrics(IMeterFactory meters)
{
    private readonly Counter<long> _rejected = meters
        .Create(GatewayMeter.Name)
        .CreateCounter<long>(
            "oml.gateway.refused",
            description: "Requests rejected by a limit, a quota or overload, by cause"
        );

    public void Rejected(string cause) =>
        _rejected.Add(1, new KeyValuePair<string, object?>("cause", cause));
}
