using Microsoft.Extensions.Diagnostics.HealthChecks;

namespace OrleansMl.Client.Hosting;

/// <summary>Healthy if at least one gateway is ready and accepts the client's API key.</summary>
internal sealed class GatewayHealthCheck(OrleansMlClient client) : IHealthCheck
{
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context,
        CancellationToken cancellationToken = default
    )
    {
        try
        {
            // Readiness needs no key, so a second request checks it, on a route that every role may call.
            await ProbeAsync("health/ready");
            await ProbeAsync("api/v1/gateways");
            return HealthCheckResult.Healthy();
        }
        catch (OrleansMlException error)
        {
            return new HealthCheckResult(context.Registration.FailureStatus, error.Message, error);
        }

        async Task ProbeAsync(string path)
        {
            using var _ = await client.Transport.SendAsync(
                new GatewayCall(HttpMethod.Get, path) { Accept = "*/*", IsProbe = true },
                cancellationToken
            );
        }
    }
}
