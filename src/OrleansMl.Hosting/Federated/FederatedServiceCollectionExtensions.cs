using OrleansMl.Core.Federated;
using OrleansMl.Core.Federated.Devices;
using OrleansMl.Hosting.Operations;

namespace OrleansMl.Hosting.Federated;

internal static class FederatedServiceCollectionExtensions
{
    /// <summary>Adds the evaluation of rounds, and the options and retention of devices.</summary>
    public static void AddOrleansMlFederation(
        this IServiceCollection services,
        SiloConfiguration configuration
    )
    {
        services.AddSingleton<IRoundEvaluator, OnnxRoundEvaluator>();
        services.AddHostedService<ForgottenDeviceRetention>();

        // Use the common binder, which accepts comma-separated lists.
        services
            .AddOptions<DeviceOptions>()
            .Configure(options => configuration.Fill(DeviceOptions.Section, options));
    }
}
