namespace OrleansMl.Gateway.Operations;

/// <summary>The meter for the gateway's metrics.</summary>
internal static class GatewayMeter
{
    public const string Name = "OrleansMl.Gateway";
}
